# shellcheck shell=bash
# about: clusters with network partitions, packet loss, delays and broken connections
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 150
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster-network: "$@"
