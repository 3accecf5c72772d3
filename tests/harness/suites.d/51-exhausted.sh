# shellcheck shell=bash
# about: a server with a full disk or no free file descriptors refuses work and recovers
# lane: full
# needs: release
# cpu: 0.65
# seconds: 10
# minutes: 15
# covers: tests/system/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/robustness/exhausted.py"
