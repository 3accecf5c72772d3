# shellcheck shell=bash
# about: Consul's API on three nodes: data shared with Nacos, node failures, checks and ACLs
# lane: full
# needs: release test-venv nacos-sdks consul-clients
# cpu: 1.15
# seconds: 55
# minutes: 20
# covers: tests/apis/consul/ tests/system/cluster/network.py tests/clients/ tests/harness/interfaces/ protocols/apis/consul/ protocols/apis/nacos/ protocols/transport/dns/
exec "$ROOT/tools/pytest" tests/apis/consul \
  --ignore=tests/apis/consul/{agent,test_differential.py,test_command_line.py} "$@"
