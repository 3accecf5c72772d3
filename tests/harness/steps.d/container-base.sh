# shellcheck shell=bash
# about: a base image of this system's release, made from its package sources
# cpu: 0.4
# seconds: 85
# minutes: 20
# covers: tests/deploy/container/images.sh tests/deploy/systems/roots.sh
set -euo pipefail
. "$ROOT/tests/deploy/container/images.sh"

make_base() {
  local container
  ! buildah inspect --type image "$BASE_IMAGE" >/dev/null 2>&1 || return 0
  . "$ROOT/tests/deploy/systems/roots.sh"
  container=$(buildah from scratch)
  bootstrap "$(debian_codename)" "$TMPDIR/base.tar"
  buildah add --quiet "$container" "$TMPDIR/base.tar" /
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit --quiet --rm --format docker "$container" "$BASE_IMAGE"
}
in_store make_base
