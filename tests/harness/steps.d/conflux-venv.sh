# shellcheck shell=bash
# about: Python's gRPC, WebSocket and GraphQL clients, for the Conflux tests
# cpu: 0.8
# seconds: 10
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with conflux-venv "$ROOT/tests/apis/conflux/requirements.txt" >/dev/null
