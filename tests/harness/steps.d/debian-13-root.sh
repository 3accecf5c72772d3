# shellcheck shell=bash
# about: a minimal Debian 13 from this machine's package sources, as build/debian-13-root.tar
# lane: long
# cpu: 0.5
# seconds: 80
# minutes: 20
# covers: tests/deploy/systems/roots.sh
set -euo pipefail
. "$ROOT/tests/deploy/systems/roots.sh"
# The suite needs root as well, and reports a skip without it.
can_make_roots || exit 0

make_archive() {
  [ ! -f "$1" ] || return 0
  bootstrap trixie "$1.partial" --format=tar && mv "$1.partial" "$1"
}
archive="$(cache_folder containers)/debian-13-root-$(uname -m).tar"
with_lock "$archive.lock" make_archive "$archive"
mkdir -p "$ROOT/build"
ln -sfn "$archive" "$ROOT/build/debian-13-root.tar"
