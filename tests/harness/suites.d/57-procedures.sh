# shellcheck shell=bash
# about: a simulated operator takes random steps of the manual on two linked clusters, under load
# lane: full
# needs: release databases released-servers test-venv
# cpu: 0.5
# seconds: 100
# minutes: 20
# long-minutes: 240
# covers: tests/system/procedures/ tests/system/datacenters/world.py tests/system/database/servers.py tests/system/upgrade/
# covers: tests/system/cluster/network.py tests/system/cluster/proxy.py protocols/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/system/procedures "$@"
