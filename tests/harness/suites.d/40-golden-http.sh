# shellcheck shell=bash
# about: replays the HTTP exchanges recorded from a real Nacos 3.1
# lane: full
# needs: release test-venv
# cpu: 0.05
# seconds: 50
# minutes: 10
# covers: protocols/apis/nacos/ tests/golden/
# asan: yes
exec "$ROOT/tools/pytest" tests/golden/test_nacos_http.py "$@"
