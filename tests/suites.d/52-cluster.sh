# shellcheck shell=bash
# about: clusters under load whose nodes are killed, frozen or lose power; histories are checked
# lane: full
# needs: release
# cpu: 0.4
# seconds: 120
# minutes: 15
# long-minutes: 240
# covers: tests/cluster/ tools/history/ tools/musterctl/ tests/robustness/ protocols/apis/nacos/
exec python3 "$ROOT/tests/cluster/run.py" --suite cluster
