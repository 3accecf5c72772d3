# shellcheck shell=bash
# run_cluster COUNT MUSTERD ARGUMENTS...: a cluster on this machine, one process
# a node, until this script is ended; the nodes end with it. Node i listens on
# 127.0.0.1:(8848 + 10 i) and keeps its data in <data>/node<i>; --port and --data
# among the arguments move that. With --tls the nodes talk by TLS; the
# certificates are made once, in <data>/tls.
# Its console is on 8081 + 10 i, moved along with --port.
# Where they are switched on, Consul's API is on 8500 + 10 i, DNS on 8600 + 10 i,
# and the shared HTTP and gRPC ports on 8080 + 10 i and 9090 + 10 i.
run_cluster() {
  local count=$1 musterd=$2 port=8848 data="$ROOT/data" list="" i
  local tls=""
  local -a rest=() secure=()
  shift 2
  while [ $# -gt 0 ]; do
    case "$1" in
    --port) port=$2 && shift ;;
    --port=*) port=${1#*=} ;;
    --data) data=$2 && shift ;;
    --data=*) data=${1#*=} ;;
    --tls) tls=yes ;;
    *) rest+=("$1") ;;
    esac
    shift
  done
  for ((i = 0; i < count; ++i)); do
    list+="${list:+,}127.0.0.1:$((port + 10 * i))"
  done
  if [ -n "$tls" ]; then
    tls="$data/tls"
    secure=("--cluster.tls.ca=$tls/ca.crt"
      "--cluster.tls.certificate=$tls/127.0.0.1.crt"
      "--cluster.tls.key=$tls/127.0.0.1.key")
    mkdir -p "$data"
    [ -f "$tls/127.0.0.1.crt" ] ||
      "${musterd%musterd}musterctl" tls init --dir "$tls" --node 127.0.0.1 >&2
  fi
  CLUSTER_NODES=()
  trap _end_cluster EXIT
  trap 'exit 0' INT TERM
  for ((i = 0; i < count; ++i)); do
    mkdir -p "$data"
    "$musterd" --bind 127.0.0.1 --port $((port + 10 * i)) \
      --data "$data/node$((i + 1))" --members "$list" \
      "--console.port=$((port - 8848 + 8081 + 10 * i))" \
      "--consul.port=$((8500 + 10 * i))" "--dns.port=$((8600 + 10 * i))" \
      "--shared.http-port=$((8080 + 10 * i))" \
      "--shared.grpc-port=$((9090 + 10 * i))" \
      ${secure[@]+"${secure[@]}"} ${rest[@]+"${rest[@]}"} &
    CLUSTER_NODES+=($!)
  done
  _await_cluster "$port" "$count" "$("$musterd" --check-config \
    --bind 127.0.0.1 --port "$port" --data "$data/node1" --members "$list" \
    ${secure[@]+"${secure[@]}"} ${rest[@]+"${rest[@]}"} |
    sed -n 's,^HTTP *http://[^/]*,,p')"
  # One may be killed to see what the others do.
  while ((count > 0)); do
    wait -n || true
    say "a node has stopped; $((--count)) still running"
  done
}

_end_cluster() {
  local node
  for node in "${CLUSTER_NODES[@]}"; do
    kill "$node" 2>/dev/null || true
  done
  wait
}

# Whether the node with that HTTP port serves.
_is_ready() (
  exec 2>/dev/null
  exec 3<>"/dev/tcp/127.0.0.1/$1" || exit 1
  printf 'GET /v3/admin/core/state/readiness HTTP/1.0\r\n\r\n' >&3
  read -r _ status _ <&3
  [ "$status" = 200 ]
)

_await_cluster() {
  local port=$1 count=$2 context=$3 i
  for ((i = 0; i < count; ++i)); do
    until _is_ready $((port + 10 * i)); do
      [ "$(jobs -rp | wc -l)" = "$count" ] ||
        die "a node stopped before the cluster was ready; see its log above"
      sleep 0.1
    done
  done
  say "$count nodes are ready; the first is http://127.0.0.1:$port$context"
  say "the console is at http://127.0.0.1:$((port - 8848 + 8081))/"
  printf 'try: curl "http://127.0.0.1:%s%s/v1/cs/configs" -d dataId=hello -d group=DEFAULT_GROUP -d content=world\n' "$port" "$context" >&2
  printf 'and: curl "http://127.0.0.1:%s%s/v1/cs/configs?dataId=hello&group=DEFAULT_GROUP"\n' "$((port + 10 * (count - 1)))" "$context" >&2
}
