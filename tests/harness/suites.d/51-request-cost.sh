# shellcheck shell=bash
# about: one client cannot use up the memory for bodies or responses or hold an I/O thread; stored fields have limits
# needs: release test-venv
# cpu: 0.8
# seconds: 15
# asan: long
# tsan: yes
# covers: tests/system/robustness/test_request_cost.py tests/system/robustness/test_slow_readers.py protocols/
exec "$ROOT/tools/pytest" tests/system/robustness/test_{request_cost,slow_readers}.py "$@"
