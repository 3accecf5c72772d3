# shellcheck shell=bash
# about: who listens, subscribes and publishes, seen from any node; the console's port
# lane: full
# needs: release
# minutes: 5
exec python3 "$ROOT/tests/nacos/watchers.py"
