#!/usr/bin/env bash
# Stands in for the system's programs on the machines of machines.py, by the name of its link.
set -euo pipefail
JOURNAL=/run/muster.journal
PID_FILE=/run/muster.pid
# Guides name these settings as requirements. Setting them here saves a rolling restart for each.
OPTIONAL_FEATURES=(MUSTER_{BRIDGE,XDS,CONFLUX,MEMQUORUM}_ENABLED=true
  MUSTER_ROLLOUTS_SAMPLE_INTERVAL_MS=500)

unsupported() {
  echo "the test's ${0##*/} does not support: $*" >&2
  exit 2
}

is_active() { [ -e $PID_FILE ] && kill -0 "$(<$PID_FILE)" 2>/dev/null; }

start() {
  local -a command
  if is_active; then return; fi
  # A node refuses to serve host agents without the Consul API.
  if grep -qx 'consul.enabled: true' /etc/muster/application.yml; then
    OPTIONAL_FEATURES+=(MUSTER_AGENTS_ENABLED=true)
  fi
  read -ra command < <(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/muster.service)
  install -d -m 0700 /var/lib/muster /var/log/muster /run/muster
  chown -R muster: /var/lib/muster /var/log/muster /run/muster
  setsid setpriv --reuid muster --regid muster --clear-groups \
    env -i -C / "${OPTIONAL_FEATURES[@]}" "${command[@]}" </dev/null >>$JOURNAL 2>&1 &
  echo $! >$PID_FILE
}

stop() {
  if is_active; then kill "$(<$PID_FILE)"; fi
  while is_active; do sleep 0.1; done
}

# Runs the unit's command as its user, with its variables and its credential.
back_up() {
  local -a command variables
  local unit=/usr/lib/systemd/system/muster-backup.service
  read -ra command < <(sed -n 's/^ExecStart=//p' $unit)
  read -ra variables < <(sed -n 's|%t|/run|g; s|%S|/var/lib|g; s|%d|/run/muster-backup|g
    s/^Environment=//p' $unit | cat - /etc/muster/backup.env | xargs)
  install -d -m 0700 -o muster-backup /var/lib/muster-backup /run/muster-backup
  install -m 0400 -o muster-backup /etc/muster/backup.password /run/muster-backup
  setpriv --reuid muster-backup --regid muster-backup --clear-groups \
    env -i -C / PATH=/usr/bin "${variables[@]}" "${command[@]}" </dev/null >>$JOURNAL 2>&1
}

systemctl() {
  case "$*" in
  "start muster" | "enable --now muster") start ;;
  "stop muster" | "disable --now muster") stop ;;
  "restart muster") stop && start ;;
  "enable --now muster-backup.timer" | "disable --now muster-backup.timer") ;;
  "start muster-backup") back_up ;;
  "reload muster") kill -HUP "$(<$PID_FILE)" ;;
  "is-active muster") if is_active; then echo active; else echo inactive && exit 3; fi ;;
  *) unsupported "$@" ;;
  esac
}

journalctl() { cat $JOURNAL; }

apt() { [[ "$*" = "install "*./muster_*.deb && -e "${*: -1}" ]] || unsupported "$@"; }

sudo() {
  if [ "$1" = -u ]; then exec runuser -u "$2" -- "${@:3}"; fi
  exec env "$@"
}

ssh() {
  local holder entry=/run/host-${1#root@}
  [ -f "$entry" ] || unsupported "$1"
  holder=$(<"$entry")
  nsenter --target "$holder" --net --mount --uts --pid="/proc/$holder/ns/pid_for_children" \
    env -i -C /root HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/sbin:/usr/bin bash -c "${*:2}"
}

scp() {
  local argument path entry
  local -a arguments
  for argument in "$@"; do
    if [[ $argument =~ ^root@([^:]+):(.*) ]]; then
      entry=/run/host-${BASH_REMATCH[1]} path=${BASH_REMATCH[2]}
      [ -f "$entry" ] || unsupported "$argument"
      [[ $path = /* ]] || path=~root/$path
      argument=/proc/$(<"$entry")/root$path
    fi
    [ "$argument" = -q ] || arguments+=("$argument")
  done
  cp "${arguments[@]}"
}

"${0##*/}" "$@"
