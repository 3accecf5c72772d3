# shellcheck shell=bash
# about: the client library, musterctl config watch and apply --nacos, and OpenTofu
# lane: full
# needs: release test-venv opentofu
# cpu: 0.7
# seconds: 20
# minutes: 15
# covers: tools/client/ tools/musterctl/ tests/clients/config/ protocols/apis/conflux/ protocols/apis/nacos/
# covers: protocols/apis/consul/ deploy/docs/reference/apis/apply.md
exec "$ROOT/tools/pytest" tests/clients/config "$@"
