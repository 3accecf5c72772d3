# about: the same exchanges over HTTP/2, by curl
# lane: full
# needs: release test-packages
# minutes: 5
# asan: yes
. "$ROOT/tools/lib/server.sh"
trap server_clean EXIT
server_start
python3 "$ROOT/tests/golden/replay_http.py" --port "$SERVER_PORT" --verbose --http2
