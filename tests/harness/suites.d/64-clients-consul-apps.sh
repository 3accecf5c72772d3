# shellcheck shell=bash
# about: Spring Cloud Consul, Traefik and Patroni on three nodes
# lane: full
# needs: release nacos-sdks consul-clients consul-apps
# cpu: 0.25
# seconds: 150
# minutes: 25
# covers: tests/clients/consul/ tests/clients/support/ tests/clients/java/ tests/apis/consul/ tests/system/cluster/ protocols/apis/consul/ protocols/apis/nacos/
exec python3 "$ROOT/tests/clients/consul/run_apps.py"
