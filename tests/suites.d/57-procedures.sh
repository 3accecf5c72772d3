# shellcheck shell=bash
# about: a simulated operator takes random steps of the manual on two linked clusters, under load
# lane: full
# needs: release databases released-servers
# cpu: 0.5
# seconds: 100
# minutes: 20
# long-minutes: 240
# covers: tests/procedures/ tests/datacenters/world.py tests/database/servers.py tests/upgrade/
# covers: tests/cluster/network.py tests/cluster/proxy.py protocols/ tools/musterctl/
exec python3 "$ROOT/tests/procedures/run.py" "$@"
