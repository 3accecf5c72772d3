# shellcheck shell=bash
# about: released servers and today's serve the fixtures together, in one cluster
# lane: long
# needs: release released-servers
# cpu: 0.4
# seconds: 60
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/clocks.py tests/system/cluster/network.py protocols/
# covers: tests/system/datacenters/world.py tests/apis/k8s/
exec python3 "$ROOT/tests/system/upgrade/with_released.py"
