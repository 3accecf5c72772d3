# shellcheck shell=bash
# about: the console in Chromium, before clusters of three, with accounts and without
# lane: full
# needs: release test-packages
# minutes: 20
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with console-venv "$ROOT/tests/console/requirements.txt")" "$ROOT/tests/console/run.py"
