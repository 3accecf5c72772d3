# shellcheck shell=bash
# about: musterd with ThreadSanitizer
# lane: long
# needs: release tsan-caf
# background: yes
# cpu: 2
# seconds: 330
# minutes: 60
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/build.sh"
build_sanitized tsan
