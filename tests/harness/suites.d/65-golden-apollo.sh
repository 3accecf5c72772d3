# shellcheck shell=bash
# about: replays the exchanges recorded from a real Apollo 2.4
# lane: full
# needs: release test-venv
# cpu: 0.05
# seconds: 60
# minutes: 10
# covers: protocols/apis/apollo/ tests/golden/ tests/apis/apollo/shared.py
# asan: yes
# Most of the time goes to one long poll that must be held for 60 seconds.
exec "$ROOT/tools/pytest" tests/golden/test_apollo.py "$@"
