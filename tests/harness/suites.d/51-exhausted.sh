# shellcheck shell=bash
# about: a server with a full disk or no free file descriptors refuses work and recovers
# lane: full
# needs: release test-venv
# cpu: 0.65
# seconds: 10
# minutes: 15
# covers: tests/system/robustness/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/robustness/test_exhausted.py "$@"
