# shellcheck shell=bash
# about: kill -9 under write load, 50 times (200 with --long)
# lane: full
# needs: release test-venv
# cpu: 0.65
# seconds: 25
# minutes: 15
# asan: long
# covers: tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/robustness/test_crash.py -k sigkill "$@"
