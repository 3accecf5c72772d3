# shellcheck shell=bash
# about: musterd with AddressSanitizer and UBSan
# needs: release
# background: yes
# cpu: 2
# seconds: 600
# minutes: 60
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/build.sh"
build_sanitized asan
