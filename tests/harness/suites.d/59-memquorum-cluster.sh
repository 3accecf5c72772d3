# shellcheck shell=bash
# about: MemQuorum on three and four nodes, through leader changes and failures
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 20
# minutes: 10
# covers: protocols/apis/memquorum/ tests/apis/memquorum/ protocols/apis/nacos/
# asan: long
exec "$ROOT/tools/pytest" tests/apis/memquorum/test_cluster.py "$@"
