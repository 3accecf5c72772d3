# shellcheck shell=bash
# about: a node that is cut off keeps its ephemeral instances, and does not revive those of others
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 45
# minutes: 15
# covers: tests/system/cluster/ actors/runtime/naming/
exec "$ROOT/tools/pytest" tests/system/cluster/test_cut_off_instances.py "$@"
