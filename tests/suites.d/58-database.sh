# shellcheck shell=bash
# about: database mirror, takeover and migration, with a real PostgreSQL, MariaDB and MySQL
# lane: full
# needs: release databases mysql
# cpu: 0.45
# seconds: 140
# minutes: 15
# covers: protocols/apis/nacos/ protocols/apis/apollo/ tools/musterctl/ tests/database/ tests/apollo/
# covers: tests/cluster/ tests/clients/harness/ tests/monitoring/asking.py
exec python3 "$ROOT/tests/database/run.py" "$@"
