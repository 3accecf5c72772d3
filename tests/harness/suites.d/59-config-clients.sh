# shellcheck shell=bash
# about: the client library, and musterctl config watch and apply --nacos
# lane: full
# needs: release test-venv
# cpu: 0.7
# seconds: 20
# minutes: 15
# covers: tools/client/ tools/musterctl/ tests/clients/config/ protocols/apis/conflux/ protocols/apis/nacos/
# covers: protocols/apis/consul/
exec "$ROOT/tools/pytest" tests/clients/config "$@"
