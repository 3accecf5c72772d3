# shellcheck shell=bash
# about: members that join, drain, leave or start with wrong settings, under load
# lane: full
# needs: release test-venv
# cpu: 0.45
# seconds: 140
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster-members: "$@"
