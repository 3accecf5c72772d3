# shellcheck shell=bash
# about: metrics, dashboard and alerts in a real Prometheus; health checks and logs
# lane: full
# needs: release prometheus test-venv
# cpu: 0.25
# seconds: 30
# minutes: 10
# covers: protocols/apis/nacos/ protocols/apis/consul/ deploy/monitoring/ tests/system/monitoring/
exec "$ROOT/tools/pytest" tests/system/monitoring "$@"
