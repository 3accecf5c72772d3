# shellcheck shell=bash
# about: the system calls of a write on three nodes, and leaders that stay together
# lane: full
# needs: release test-venv
# cpu: 0.4
# seconds: 15
# minutes: 5
# covers: tests/system/cluster/test_write_costs.py actors/runtime/peer/ actors/core/cluster/
exec "$ROOT/tools/pytest" tests/system/cluster/test_write_costs.py "$@"
