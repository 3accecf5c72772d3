# shellcheck shell=bash
# about: a real Envoy and gRPC's xDS client carry traffic; the protocol, rules and permissions
# lane: full
# needs: release xds-venv
# cpu: 0.7
# seconds: 45
# minutes: 15
# covers: protocols/xds/ protocols/frontend/ proto/xds/ tools/musterctl/xds/ tests/service_mesh/
# asan: long
# tsan: yes
exec "$ROOT/build/xds-venv/bin/python" "$ROOT/tests/service_mesh/run.py" "$@"
