# shellcheck shell=bash
# about: listeners, subscribers and publishers as any node shows them; the console's port
# lane: full
# needs: release
# cpu: 0.2
# seconds: 15
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/watchers.py tests/clients/harness/
exec python3 "$ROOT/tests/apis/nacos/watchers.py" "$@"
