# shellcheck shell=bash
# about: the same random requests to a real Consul and to Muster; Consul's command line
# needs: release test-venv consul-server
# cpu: 0.7
# seconds: 80
# minutes: 20
# covers: tests/apis/consul/ tests/golden/consul_compare.py tests/bench/driver/ protocols/apis/consul/
exec "$ROOT/tools/pytest" tests/apis/consul/test_{differential,command_line}.py "$@"
