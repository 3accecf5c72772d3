# shellcheck shell=bash
# about: nodes that found, join and leave a cluster by themselves, with tokens and certificates
# lane: full
# needs: release
# cpu: 0.3
# seconds: 90
# minutes: 15
# asan: long
# tsan: yes
# covers: tests/system/cluster/joining.py tests/system/cluster/growing.py tools/musterctl/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/joining.py"
