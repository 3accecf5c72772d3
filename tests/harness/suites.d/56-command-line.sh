# shellcheck shell=bash
# about: musterctl's help, global options, contexts, login, accounts, status, keys and advice
# lane: full
# needs: release test-venv
# cpu: 0.55
# seconds: 40
# minutes: 10
# covers: tests/system/operations/command_line.py tests/system/operations/test_usability.py tools/musterctl/ protocols/apis/nacos/
# covers: tests/system/operations/test_command_line.py tests/system/operations/test_daily_commands.py
# covers: tests/system/operations/test_advice.py tests/system/operations/messages.py protocols/
# covers: tests/system/operations/test_disk_use.py
exec "$ROOT/tools/pytest" tests/system/operations/test_{command_line,usability,daily_commands,advice,disk_use}.py "$@"
