# shellcheck shell=bash
# about: metrics, dashboard and alerts in a real Prometheus; health checks, logs and debug archives
# lane: full
# needs: release prometheus test-venv
# cpu: 0.25
# seconds: 75
# minutes: 10
# covers: protocols/apis/nacos/ protocols/apis/consul/ deploy/monitoring/ tests/system/monitoring/
# covers: actors/node/debug/ tools/musterctl/debug/ tests/system/operations/command_line.py
exec "$ROOT/tools/pytest" tests/system/monitoring "$@"
