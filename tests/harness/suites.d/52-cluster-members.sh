# shellcheck shell=bash
# about: members that join, drain, leave or start with wrong settings, under load
# lane: full
# needs: release
# cpu: 0.45
# seconds: 140
# minutes: 15
# long-minutes: 240
# covers: tests/system/cluster/ tools/history/ tools/musterctl/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/run.py" --suite cluster-members
