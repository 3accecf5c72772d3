# shellcheck shell=bash
# about: the image, built from the Debian package, as build/container/image.tar
# needs: package container-base
# cpu: 0.9
# seconds: 35
# minutes: 20
# covers: deploy/container/ .dockerignore tests/deploy/container/images.sh
set -euo pipefail
. "$ROOT/tests/deploy/container/images.sh"
archive=$ROOT/build/container/image.tar
key=$(cat build/test-packages/muster_*.deb deploy/container/* tests/deploy/container/images.sh | digest)
if [ -f "$archive" ] && [ "$(cat "$archive.key" 2>/dev/null)" = "$key" ]; then exit 0; fi

build_from_package() {
  local archive=$1 package=$2
  build_image localhost/muster-test --package "$package" --
  # The tag keeps the layers with Debian's libraries for the next build.
  build_image localhost/muster-system --package "$package" -- --quiet --target system
  export_image localhost/muster-test "$archive"
}
rm -f "$archive"
in_store build_from_package "$archive" build/test-packages/muster_*.deb
[ ! -f "$archive" ] || printf '%s' "$key" >"$archive.key"
