# shellcheck shell=bash
# about: a Debian 12 base image, made from this machine's package sources
# cpu: 0.4
# seconds: 85
# minutes: 20
# covers: tests/container/images.sh
set -euo pipefail
. "$ROOT/tests/container/images.sh"

make_base() {
  local file container sources=()
  ! buildah inspect --type image "$BASE_IMAGE" >/dev/null 2>&1 || return 0
  for file in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do
    if grep -qs '^\(deb \|Types:\)' "$file"; then sources=("$file"); fi
  done
  container=$(buildah from scratch)
  mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io bookworm "$TMPDIR/base.tar" "${sources[@]}"
  buildah add --quiet "$container" "$TMPDIR/base.tar" /
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit --quiet --rm --format docker "$container" "$BASE_IMAGE"
}
in_store make_base
