# shellcheck shell=bash
# about: released servers and today's serve the fixtures together, in one cluster
# lane: long
# needs: release released-servers
# cpu: 0.4
# seconds: 60
# minutes: 20
# covers: tests/upgrade/ tests/cluster/clocks.py tests/cluster/network.py protocols/
# covers: tests/datacenters/world.py tests/k8s_sync/
exec python3 "$ROOT/tests/upgrade/with_released.py"
