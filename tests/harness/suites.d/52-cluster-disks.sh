# shellcheck shell=bash
# about: cluster nodes whose disks are slow, full, corrupted or lose power
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 100
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster-disks: "$@"
