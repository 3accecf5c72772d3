# shellcheck shell=bash
# about: DNS names of services, queried with dig and through a resolver
# lane: full
# needs: release
# cpu: 0.3
# seconds: 5
# minutes: 10
# covers: protocols/apis/dns/ protocols/transport/dns/ protocols/apis/consul/ protocols/apis/nacos/ tests/apis/dns/
# asan: yes
exec python3 "$ROOT/tests/apis/dns/run.py" "$@"
