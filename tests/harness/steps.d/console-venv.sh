# shellcheck shell=bash
# about: Playwright, which drives Chromium in the console tests
# cpu: 0.8
# seconds: 12
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with console-venv "$ROOT/tests/apis/console/requirements.txt" >/dev/null
