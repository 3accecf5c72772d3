# shellcheck shell=bash
# about: a shallow clone in a minimal Debian 12, built by a user with sudo
# lane: named
# cpu: 2
# seconds: 2400
# minutes: 180
set -euo pipefail
. "$ROOT/tests/deploy/systems/roots.sh"
can_make_roots || exit 0
root=$(root_folder debian-12)
make_plain_root bookworm "$root"
copy_source "$root" clone
install_as_user "$root"
