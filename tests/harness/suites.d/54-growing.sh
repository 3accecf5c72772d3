# shellcheck shell=bash
# about: a standalone node becomes a cluster, whose members then move to other addresses
# lane: full
# needs: release
# cpu: 0.25
# seconds: 15
# minutes: 15
# covers: tests/system/cluster/growing.py tools/musterctl/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/growing.py"
