# shellcheck shell=bash
# about: DNS names of services, queried with dig and through a resolver
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 5
# minutes: 10
# covers: protocols/apis/dns/ protocols/transport/dns/ protocols/apis/consul/ protocols/apis/nacos/ tests/apis/dns/
# asan: yes
exec "$ROOT/tools/pytest" tests/apis/dns "$@"
