# shellcheck shell=bash
# about: replays the HTTP and DNS exchanges recorded from a real Consul 1.20
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 25
# minutes: 10
# covers: protocols/apis/consul/ protocols/apis/dns/ protocols/transport/dns/ tests/golden/
# asan: yes
exec "$ROOT/tools/pytest" tests/golden/test_consul.py "$@"
