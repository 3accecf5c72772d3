# shellcheck shell=bash
# about: the unit tests and the simulation of the release build
# needs: release
# background: yes
# cpu: 2
# seconds: 330
# minutes: 50
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/build.sh"
build release
