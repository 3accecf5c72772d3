# shellcheck shell=bash
# about: a standalone node becomes a cluster, whose members then move to other addresses
# lane: full
# needs: release test-venv
# cpu: 0.25
# seconds: 15
# minutes: 15
# covers: tests/system/cluster/growing.py tools/musterctl/ protocols/apis/nacos/
# covers: tests/system/cluster/test_growing.py tests/system/cluster/states.py tests/system/cluster/conftest.py
exec "$ROOT/tools/pytest" tests/system/cluster/test_growing.py "$@"
