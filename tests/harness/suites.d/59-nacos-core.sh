# shellcheck shell=bash
# about: Nacos' cluster operations, and locks through the failure of a leader
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_core.py protocols/apis/admin/ tests/clients/support/
# covers: tests/system/cluster/
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/nacos/test_core.py "$@"
