# shellcheck shell=bash
# about: cluster nodes whose disks are slow, full, corrupted or lose power
# lane: full
# needs: release
# cpu: 0.3
# seconds: 100
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ tests/system/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster-disks
