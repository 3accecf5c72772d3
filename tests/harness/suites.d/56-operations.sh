# shellcheck shell=bash
# about: invalid settings, reloads, signals and missing members
# lane: full
# needs: release
# cpu: 0.2
# seconds: 40
# minutes: 10
# covers: tests/system/operations/check.py tools/musterctl/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/operations/check.py"
