# shellcheck shell=bash
# about: the image, built from source, as build/container-from-source/image.tar
# lane: long
# needs: container-base
# cpu: 2
# seconds: 1000
# minutes: 120
# covers: deploy/container/ .dockerignore tests/deploy/container/images.sh
set -euo pipefail
. "$ROOT/tests/deploy/container/images.sh"

build_from_source() {
  # npm must trust the same authorities as this machine.
  local authorities=/usr/local/share/ca-certificates
  # buildah keeps the build's compiler cache in TMPDIR.
  TMPDIR=$(cache_folder containers/build) build_image localhost/muster-source-test -- \
    --volume "$authorities:$authorities:ro"
  export_image localhost/muster-source-test "$ROOT/build/container-from-source/image.tar"
}
in_store build_from_source
