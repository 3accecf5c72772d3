# shellcheck shell=bash
# about: musterctl's help, global options, login, accounts, status and keys
# lane: full
# needs: release
# cpu: 0.55
# seconds: 15
# minutes: 10
# covers: tests/system/operations/command_line.py tests/system/operations/usability.py tools/musterctl/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/operations/command_line.py"
