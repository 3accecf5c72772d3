# shellcheck shell=bash
# about: Prometheus, unpacked from Debian's packages
# cpu: 0.5
# seconds: 12
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/packages.sh"
unpack_packages "$ROOT/tests/system/monitoring/packages.txt" "$ROOT/build/prometheus"
