# shellcheck shell=bash
# about: data directories and archives of released versions open whole in today's server
# lane: full
# needs: release preloads test-venv
# cpu: 0.65
# seconds: 125
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/clocks.py tests/system/cluster/network.py protocols/ tools/musterctl/
# covers: tests/system/datacenters/world.py tests/apis/k8s/
exec "$ROOT/tools/pytest" tests/system/upgrade/test_open_released.py "$@"
