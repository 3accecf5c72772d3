# shellcheck shell=bash
# about: the Rotel collector, and OpenTelemetry's messages for Python
# cpu: 0.8
# seconds: 15
# minutes: 15
. "$ROOT/tools/lib/venv.sh"
python_with traces-venv "$ROOT/tests/system/traces/requirements.txt" >/dev/null
