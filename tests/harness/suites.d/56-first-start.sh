# shellcheck shell=bash
# about: what containers rely on: seeded configs, secret files, musterctl health, a memory limit
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 15
# minutes: 10
# covers: tests/system/operations/test_first_start.py actors/node/ tools/musterctl/
# covers: tests/system/operations/command_line.py
exec "$ROOT/tools/pytest" tests/system/operations/test_first_start.py "$@"
