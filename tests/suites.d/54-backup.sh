# shellcheck shell=bash
# about: backups under load, restores into a new cluster, damaged archives and permissions
# lane: full
# needs: release
# cpu: 0.4
# seconds: 50
# minutes: 15
# covers: tests/backup/ tests/upgrade/contents.py tools/musterctl/ protocols/consul/ protocols/nacos/
exec python3 "$ROOT/tests/backup/run.py"
