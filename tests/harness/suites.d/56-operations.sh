# shellcheck shell=bash
# about: invalid settings, reloads, signals and missing members
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 40
# minutes: 10
# covers: tests/system/operations/test_musterd.py tools/musterctl/ protocols/apis/nacos/
# covers: tests/system/operations/command_line.py
exec "$ROOT/tools/pytest" tests/system/operations/test_musterd.py "$@"
