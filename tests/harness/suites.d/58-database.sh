# shellcheck shell=bash
# about: database mirror, takeover and migration, with a real PostgreSQL, MariaDB and MySQL
# lane: full
# needs: release databases mysql test-venv
# cpu: 0.45
# seconds: 140
# minutes: 15
# covers: protocols/apis/nacos/ protocols/apis/apollo/ tools/musterctl/ tests/system/database/ tests/apis/apollo/
# covers: tests/system/cluster/ tests/clients/support/ tests/system/monitoring/asking.py
# covers: tests/apis/changes/support.py
exec "$ROOT/tools/pytest" \
  tests/system/database/test_{mirror,migrate,apollo_migrate,mysql_mirror,safety,probes,sources}.py "$@"
