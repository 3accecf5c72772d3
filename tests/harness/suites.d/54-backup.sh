# shellcheck shell=bash
# about: backups under load, restores, recovery from a lost majority, damaged archives and permissions
# lane: full
# needs: release
# cpu: 0.4
# seconds: 90
# minutes: 15
# covers: tests/system/backup/ tests/system/upgrade/contents.py tools/musterctl/ actors/node/recovery/ protocols/apis/consul/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/backup/run.py"
