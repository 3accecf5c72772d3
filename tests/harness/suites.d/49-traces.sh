# shellcheck shell=bash
# about: span trees in a real collector, and receivers that refuse or are unavailable
# lane: full
# needs: release test-venv rotel
# cpu: 0.2
# seconds: 30
# minutes: 15
# covers: tests/system/traces/ tests/apis/consul/consul_cluster.py tests/system/cluster/ tests/clients/support/ protocols/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/system/traces "$@"
