# shellcheck shell=bash
# about: the programs and unit tests, cross-compiled for ARM64 in a minimal Debian 12
# lane: named
# cpu: 2
# seconds: 2100
# minutes: 180
set -euo pipefail
. "$ROOT/tests/deploy/systems/roots.sh"
can_make_roots || exit 0
root=$(root_folder arm64)
make_plain_root bookworm "$root"
copy_source "$root" archive
enter "$root" user tests/deploy/systems/cross_compile
