# shellcheck shell=bash
# about: a node that is cut off keeps its ephemeral instances, and does not revive those of others; one that cannot reach the applications fails no check
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 85
# minutes: 15
# covers: tests/system/cluster/ actors/runtime/naming/
# covers: actors/core/checks/ protocols/frontend/checks/ protocols/apis/consul/checks/ protocols/apis/nacos/naming/
exec "$ROOT/tools/pytest" tests/system/cluster/test_{cut_off_instances,blind_member}.py "$@"
