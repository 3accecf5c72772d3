# shellcheck shell=bash
# about: ephemeral instances through node failures, a full outage and clock jumps
# lane: full
# needs: release preloads test-venv
# cpu: 0.5
# seconds: 80
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k cluster-instances: "$@"
