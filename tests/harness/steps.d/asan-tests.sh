# shellcheck shell=bash
# about: unit tests and fuzz targets with AddressSanitizer and UBSan
# needs: asan-server
# background: yes
# cpu: 2
# seconds: 150
# minutes: 40
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/build.sh"
if [ "${MUSTER_TEST_LONG:-0}" = 1 ]; then
  build asan unit_tests fuzz_targets
else
  build asan always_sanitized fuzz_targets
fi
