# shellcheck shell=bash
# about: listeners, subscribers and publishers as any node shows them; the console's port
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 15
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_watchers.py tests/clients/support/
exec "$ROOT/tools/pytest" tests/apis/nacos/test_watchers.py "$@"
