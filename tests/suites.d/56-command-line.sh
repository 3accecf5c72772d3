# shellcheck shell=bash
# about: musterctl's login and account commands, against a real node
# lane: full
# needs: release
# cpu: 0.55
# seconds: 10
# minutes: 10
# covers: tests/operations/command_line.py tools/musterctl/ protocols/nacos/
exec python3 "$ROOT/tests/operations/command_line.py"
