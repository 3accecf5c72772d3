# shellcheck shell=bash
# about: clusters under load whose nodes are killed, frozen or lose power; histories are checked
# lane: full
# needs: release test-venv
# cpu: 0.4
# seconds: 120
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster: "$@"
