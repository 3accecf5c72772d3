# shellcheck shell=bash
# about: span trees and OTLP with a real Jaeger
# lane: long
# needs: release test-venv jaeger
# cpu: 0.3
# seconds: 35
# minutes: 15
# covers: tests/system/traces/ tests/apis/consul/consul_cluster.py tests/system/cluster/ tests/clients/support/ protocols/ tools/musterctl/
export MUSTER_TEST_JAEGER=1
exec "$ROOT/tools/pytest" tests/system/traces/test_{trees,backend}.py "$@"
