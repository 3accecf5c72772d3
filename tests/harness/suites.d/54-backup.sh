# shellcheck shell=bash
# about: backups under load, restores, recovery from a lost majority, damaged archives and permissions
# lane: full
# needs: release test-venv
# cpu: 0.4
# seconds: 90
# minutes: 15
# covers: tests/system/backup/ tests/system/upgrade/contents.py tools/musterctl/ actors/node/recovery/ protocols/apis/consul/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/backup "$@"
