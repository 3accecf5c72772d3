# shellcheck shell=bash
# about: replays the HTTP exchanges recorded from a real Nacos 3.1
# lane: full
# needs: release
# cpu: 0.05
# seconds: 50
# minutes: 10
# covers: protocols/apis/nacos/ tests/golden/
# asan: yes
exec python3 "$ROOT/tests/golden/replay_http.py" --verbose "$@"
