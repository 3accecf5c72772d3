# shellcheck shell=bash
# about: flipped bits in tables and Raft logs are repaired, or end the node with code 1
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 20
# long-minutes: 45
# asan: long
# tsan: yes
# covers: tests/system/cluster/ protocols/apis/admin/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_damage.py "$@"
