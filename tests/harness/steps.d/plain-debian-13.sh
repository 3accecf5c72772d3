# shellcheck shell=bash
# about: a source archive in a minimal Debian 13, built by a user with sudo; also the image
# lane: named
# cpu: 2
# seconds: 2400
# minutes: 180
set -euo pipefail
. "$ROOT/tests/deploy/systems/roots.sh"
can_make_roots || exit 0
root=$(root_folder debian-13)
make_plain_root trixie "$root"
copy_source "$root" archive
install_as_user "$root"
enter "$root" root 'tools/test --prepare --only container && chown -hR user: .'
