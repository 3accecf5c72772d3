# shellcheck shell=bash
# about: clusters with network partitions, packet loss, delays and broken connections
# lane: full
# needs: release
# cpu: 0.3
# seconds: 150
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster-network
