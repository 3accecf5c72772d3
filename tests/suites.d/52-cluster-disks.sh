# shellcheck shell=bash
# about: cluster nodes whose disks are slow, full, corrupted or lose power
# lane: full
# needs: release
# cpu: 0.3
# seconds: 100
# minutes: 15
# long-minutes: 240
# covers: tests/cluster/ tools/history/ tools/musterctl/ tests/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/cluster/run.py" --suite cluster-disks
