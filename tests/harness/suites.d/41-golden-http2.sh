# shellcheck shell=bash
# about: replays the same exchanges over HTTP/2, with libcurl
# lane: full
# needs: release
# cpu: 0.05
# seconds: 50
# minutes: 10
# covers: protocols/apis/nacos/ tests/golden/
# asan: yes
exec python3 "$ROOT/tests/golden/replay_http.py" --verbose --http2 "$@"
