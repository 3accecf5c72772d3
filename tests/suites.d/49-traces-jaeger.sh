# shellcheck shell=bash
# about: span trees and OTLP with a real Jaeger
# lane: long
# needs: release traces-venv jaeger
# cpu: 0.3
# seconds: 35
# minutes: 15
# covers: tests/traces/ tests/consul/consul_cluster.py tests/cluster/ tests/clients/harness/ protocols/ tools/musterctl/
export MUSTER_TEST_JAEGER=1
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with traces-venv "$ROOT/tests/traces/requirements.txt")" \
  "$ROOT/tests/traces/run.py"
