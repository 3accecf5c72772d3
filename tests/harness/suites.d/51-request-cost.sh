# shellcheck shell=bash
# about: one client cannot use up the memory for bodies or responses or hold an I/O thread; stored fields have limits
# needs: release
# cpu: 0.8
# seconds: 15
# asan: long
# tsan: yes
# covers: tests/system/robustness/request_cost.py tests/system/robustness/slow_readers.py protocols/
exec python3 "$ROOT/tests/system/robustness/request_cost.py"
