# shellcheck shell=bash
# about: ephemeral instances stay listed through kill -9 and SIGTERM
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 100
# minutes: 15
# asan: long
# covers: tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/robustness/test_restart.py "$@"
