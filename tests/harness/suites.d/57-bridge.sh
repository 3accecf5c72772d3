# shellcheck shell=bash
# about: bridges to a real Consul, and to a second Muster and recorded responses as Nacos and Apollo
# lane: full
# needs: release test-venv consul-server
# cpu: 0.5
# seconds: 70
# minutes: 15
# covers: protocols/outbound/remote/
# covers: protocols/apis/bridge/ tests/apis/bridge/ tools/musterctl/ protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/apollo/
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/bridge "$@"
