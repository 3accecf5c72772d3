# shellcheck shell=bash
# about: a node that is cut off keeps its ephemeral instances, and does not revive those of others
# lane: full
# needs: release
# cpu: 0.2
# seconds: 45
# minutes: 15
# covers: tests/system/cluster/ actors/runtime/naming/
exec python3 "$ROOT/tests/system/cluster/cut_off_instances.py"
