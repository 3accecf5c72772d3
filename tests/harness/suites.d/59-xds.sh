# shellcheck shell=bash
# about: a real Envoy and gRPC's xDS clients carry traffic; the protocol, rules and permissions
# lane: full
# needs: release xds-venv xds-clients nacos-sdks
# cpu: 0.7
# seconds: 65
# minutes: 15
# covers: protocols/apis/xds/ protocols/frontend/ proto/xds/ tools/musterctl/xds/ tests/apis/xds/ tests/apis/grpc_interop/go/ tests/clients/go/ tests/clients/support/
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/xds --ignore tests/apis/xds/test_outages.py "$@"
