# shellcheck shell=bash
# about: Consul's libraries for Go, Python and Node, consul-template and VictoriaMetrics
# lane: full
# needs: release test-venv nacos-sdks consul-clients
# cpu: 0.55
# seconds: 15
# minutes: 15
# covers: tests/clients/consul/ tests/clients/support/ tests/clients/java/ tests/apis/consul/ tests/system/cluster/ protocols/apis/consul/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/consul/test_{libraries,tools}.py "$@"
