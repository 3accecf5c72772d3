# shellcheck shell=bash
# about: a real Envoy, Nacos, Consul and DNS with a frozen node and without a majority
# lane: full
# needs: release xds-venv
# cpu: 0.2
# seconds: 85
# minutes: 15
# covers: protocols/apis/xds/ tools/musterctl/xds/ actors/runtime/naming/ tests/apis/xds/
exec "$ROOT/tools/pytest" tests/apis/xds/test_outages.py "$@"
