# about: metrics, dashboard and alerts in a real Prometheus; health, access log, log files
# lane: full
# needs: release test-packages
# minutes: 10
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/packages.sh"
unpack_packages "$ROOT/tests/monitoring/packages.txt" "$ROOT/build/prometheus"
exec python3 "$ROOT/tests/monitoring/run.py"
