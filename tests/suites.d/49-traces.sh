# about: traces in a real Jaeger and a real collector; receivers that refuse or are away
# lane: full
# needs: release test-packages
# minutes: 20
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with traces-venv "$ROOT/tests/traces/requirements.txt")" \
  "$ROOT/tests/traces/run.py"
