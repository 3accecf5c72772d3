# shellcheck shell=bash
# about: `bridge verify` must find the bugs planted in the bridge's copying
# lane: long
# needs: release test-venv consul-server
# seconds: 90
# covers: protocols/apis/bridge/ tests/apis/bridge/
exec "$ROOT/tools/pytest" tests/apis/bridge/planted_bugs.py "$@"
