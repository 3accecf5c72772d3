# shellcheck shell=bash
# about: data directories and archives of released versions open whole in today's server
# lane: full
# needs: release
# cpu: 0.65
# seconds: 95
# minutes: 20
# covers: tests/upgrade/ tests/cluster/clocks.py tests/cluster/network.py protocols/ tools/musterctl/
# covers: tests/datacenters/world.py tests/k8s_sync/
exec python3 "$ROOT/tests/upgrade/open_released.py"
