# shellcheck shell=bash
# about: clusters under load whose nodes are killed, frozen or lose power; histories are checked
# lane: full
# needs: release
# cpu: 0.4
# seconds: 120
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ tests/system/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster
