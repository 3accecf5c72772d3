# shellcheck shell=bash
# about: data directories and archives of released versions open whole in today's server
# lane: full
# needs: release
# cpu: 0.65
# seconds: 95
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/clocks.py tests/system/cluster/network.py protocols/ tools/musterctl/
# covers: tests/system/datacenters/world.py tests/apis/k8s/
exec python3 "$ROOT/tests/system/upgrade/open_released.py"
