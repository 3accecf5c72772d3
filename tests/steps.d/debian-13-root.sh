# shellcheck shell=bash
# about: a minimal Debian 13 from this machine's package sources, as build/debian-13-root.tar
# lane: long
# cpu: 0.5
# seconds: 80
# minutes: 20
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
# The suite needs root as well, and reports a skip without it.
[ "$(id -u)" = 0 ] && unshare --mount --net true 2>/dev/null || exit 0

make_root() {
  local file codename sources=()
  [ ! -f "$1" ] || return 0
  codename=$(. /etc/os-release && printf '%s' "$VERSION_CODENAME")
  for file in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do
    grep -qs '^\(deb \|Types:\)' "$file" || continue
    sources=("$TMPDIR/${file##*/}")
    sed "s/$codename/trixie/g" "$file" >"${sources[0]}"
  done
  # A namespace of their own keeps the mounts from outliving a step that is killed.
  unshare --mount mmdebstrap --variant=minbase --format=tar --dpkgopt=force-unsafe-io trixie \
    "$1.partial" "${sources[@]}"
  mv "$1.partial" "$1"
}
archive="$(cache_folder containers)/debian-13-root-$(uname -m).tar"
with_lock "$archive.lock" make_root "$archive"
mkdir -p "$ROOT/build"
ln -sfn "$archive" "$ROOT/build/debian-13-root.tar"
