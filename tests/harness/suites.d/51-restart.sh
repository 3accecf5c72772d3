# shellcheck shell=bash
# about: ephemeral instances stay listed through kill -9 and SIGTERM
# lane: full
# needs: release
# cpu: 0.2
# seconds: 100
# minutes: 15
# asan: long
# covers: tests/system/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/robustness/restart.py"
