# shellcheck shell=bash
# about: musterd, musterctl and the programs that suites start beside them
# cpu: 2
# seconds: 750
# minutes: 70
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/build.sh"
build release suite_programs
