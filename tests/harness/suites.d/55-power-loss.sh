# shellcheck shell=bash
# about: power loss under write load, 20 times
# lane: full
# needs: release test-venv
# cpu: 0.6
# seconds: 10
# minutes: 10
# covers: tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/robustness/test_crash.py -k power-loss "$@"
