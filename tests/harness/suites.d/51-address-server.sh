# shellcheck shell=bash
# about: clusters that get their member list from an address server
# lane: full
# needs: release test-venv
# cpu: 0.15
# seconds: 10
# minutes: 10
# covers: tests/system/cluster/test_lookup.py protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_lookup.py "$@"
