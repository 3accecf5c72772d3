# shellcheck shell=bash
# about: ephemeral instances through node failures, a full outage and clock jumps
# lane: full
# needs: release
# cpu: 0.5
# seconds: 80
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster-instances
