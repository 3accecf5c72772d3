# shellcheck shell=bash
# about: released servers and today's serve the fixtures together, in one cluster
# lane: long
# needs: release released-servers preloads test-venv consul-server
# cpu: 0.4
# seconds: 120
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/clocks.py tests/system/cluster/network.py protocols/
# covers: tests/system/datacenters/world.py tests/apis/k8s/
exec "$ROOT/tools/pytest" tests/system/upgrade/test_with_released.py "$@"
