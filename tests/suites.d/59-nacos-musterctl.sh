# shellcheck shell=bash
# about: musterctl for configs and services; its progress and completion
# lane: full
# needs: release test-packages
# minutes: 5
exec python3 "$ROOT/tests/nacos/musterctl.py"
