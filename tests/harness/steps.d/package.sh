# shellcheck shell=bash
# about: the Debian packages, in build/test-packages
# needs: release unit-tests
# cpu: 0.9
# seconds: 25
# minutes: 15
# covers: deploy/package deploy/debian/ conf/
# It runs ninja in the release build, and would otherwise wait for the unit tests' build.
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
folder=$ROOT/build/test-packages
key=$({
  stat -c '%s %y' build/release/{musterd,musterctl}
  find CMakeLists.txt LICENSE README.md conf deploy tools/cmake -type f -printf '%p %s %T@ %m\n'
} | digest)
[ "$(cat "$folder/key" 2>/dev/null)" != "$key" ] || exit 0
rm -rf "$folder"
deploy/package "$folder"
printf '%s' "$key" >"$folder/key"
