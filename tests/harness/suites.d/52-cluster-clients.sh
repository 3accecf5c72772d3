# shellcheck shell=bash
# about: stale reads, retries, pushes and client rebalancing while cluster nodes fail
# lane: full
# needs: release test-venv
# cpu: 0.4
# seconds: 110
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster-clients: "$@"
