# shellcheck shell=bash
# about: stale reads, retries, pushes and client rebalancing while cluster nodes fail
# lane: full
# needs: release
# cpu: 0.4
# seconds: 110
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster-clients
