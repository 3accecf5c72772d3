# shellcheck shell=bash
# about: replays the same exchanges over HTTP/2, with libcurl
# lane: full
# needs: release test-venv
# cpu: 0.05
# seconds: 50
# minutes: 10
# covers: protocols/apis/nacos/ tests/golden/
# asan: yes
exec "$ROOT/tools/pytest" tests/golden/test_nacos_http.py --http2 "$@"
