# shellcheck shell=bash
# about: Spring Cloud Consul, Traefik and Patroni on three nodes
# lane: full
# needs: release test-venv nacos-sdks consul-clients consul-apps java-examples
# cpu: 0.25
# seconds: 150
# minutes: 25
# covers: tests/clients/consul/ tests/clients/support/ tests/clients/java/ tests/apis/consul/ tests/system/cluster/ protocols/apis/consul/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/consul/test_apps.py "$@"
