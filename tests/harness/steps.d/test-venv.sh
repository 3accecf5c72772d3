# shellcheck shell=bash
# about: pytest, Playwright, an OpenAPI validator, and gRPC, DNS, WebSocket and GraphQL clients
# cpu: 0.8
# seconds: 30
# minutes: 15
. "$ROOT/tools/lib/venv.sh"
python_with test-venv "$ROOT/tests/requirements.txt" >/dev/null
