# shellcheck shell=bash
# about: a cluster of the last release is upgraded node by node, under load
# lane: long
# needs: release released-servers test-venv
# cpu: 0.5
# seconds: 120
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_scenarios.py -k upgrade-rolling: "$@"
