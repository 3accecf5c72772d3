# shellcheck shell=bash
# about: Nacos' cluster operations, and locks through the failure of a leader
# lane: full
# needs: release test-venv
# cpu: 0.1
# seconds: 70
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_core.py protocols/apis/admin/ tests/clients/support/
# covers: tests/system/cluster/ tests/apis/nacos/test_queued_locks.py
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/nacos/test_{core,queued_locks}.py "$@"
