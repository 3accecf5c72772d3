# shellcheck shell=bash
# about: no API, health check or webhook bypasses the access control of another API; registrations show in all
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: protocols/apis/apollo/ protocols/apis/conflux/ protocols/apis/console/ protocols/apis/consul/ protocols/transport/dns/
# covers: protocols/apis/memquorum/ protocols/apis/nacos/ tests/apis/cross_api/ tests/apis/apollo/ tests/apis/conflux/
# covers: protocols/transport/http/
# asan: yes
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/cross_api "$@"
