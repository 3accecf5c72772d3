# shellcheck shell=bash
# For the steps that build images. No image can be pulled in CI, so the base image is made from
# Debian's packages. It is kept with the reusable layers in a store in the user's cache directory.
. "$ROOT/tools/lib/common.sh"
BASE_IMAGE=localhost/debian-base:$(debian_codename)
STORE="$(cache_folder containers)/store-$(uname -m)"
export CONTAINER_ENGINE=buildah BUILDAH_ISOLATION=chroot
export CONTAINERS_CONF=$TMPDIR/containers.conf CONTAINERS_STORAGE_CONF=$TMPDIR/storage.conf

# in_store FUNCTION ARGUMENT...: calls it with the store locked. Where containers cannot run, it
# does nothing, and the suites report a skip.
in_store() {
  [ "$(id -u)" = 0 ] && unshare --mount --net true 2>/dev/null || return 0
  local driver processes
  # Older versions of buildah lower their own limit to pid_max.
  processes=$({ ulimit -Hu && cat /proc/sys/kernel/pid_max; } |
     grep -v unlimited | sort -n | sed -n 1p)
  driver=$(python3 "$ROOT/tests/deploy/container/storage.py" "${STORE%/*}")
  printf '%s\n' '[storage]' "driver = '$driver'" "graphroot = '$STORE'" "runroot = '$TMPDIR/run'" \
    >"$CONTAINERS_STORAGE_CONF"
  # Newer versions of buildah would raise these limits, which root in a container may not do.
  printf '%s\n' '[containers]' "default_ulimits = ['nofile=$(ulimit -Hn)', 'nproc=$processes']" \
    '[network]' "network_backend = 'netavark'" \
    "network_config_dir = '$TMPDIR/networks'" >"$CONTAINERS_CONF"
  # A namespace of their own keeps buildah's mounts from outliving a step that is killed.
  flock "$STORE.lock" unshare --mount bash -euo pipefail -c \
    '. "$ROOT/tests/deploy/container/images.sh"; eval "$0"; "$@"' "$(declare -f "$1")" "$@"
}

# build_image TAG OPTION...: the options are those of deploy/container/build, including its `--`.
build_image() {
  "$ROOT/deploy/container/build" --tag "$@" --pull-never --build-arg "BASE=$BASE_IMAGE"
}

# export_image TAG FILE: moves the image to an archive, and deletes layers that no tag needs.
export_image() {
  mkdir -p "${2%/*}"
  rm -f "$2" "$2.partial"
  buildah push --quiet "$1" "docker-archive:$2.partial:localhost/muster:latest"
  mv "$2.partial" "$2"
  buildah rmi "$1" >/dev/null
  buildah rm --all >/dev/null
  buildah rmi --prune >/dev/null
}
