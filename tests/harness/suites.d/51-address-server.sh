# shellcheck shell=bash
# about: clusters that get their member list from an address server
# lane: full
# needs: release
# cpu: 0.15
# seconds: 10
# minutes: 10
# covers: tests/system/cluster/lookup.py protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/lookup.py"
