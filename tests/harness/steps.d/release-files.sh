# shellcheck shell=bash
# about: the tarball and the chart of tools/release, and the base image, in build/test-release
# needs: package container-base kubernetes
# cpu: 0.9
# seconds: 20
# minutes: 15
# covers: tools/release deploy/release/ deploy/helm/ tests/deploy/artifacts/helm.sh
set -euo pipefail
. "$ROOT/tests/deploy/container/images.sh"
. "$ROOT/tests/deploy/artifacts/helm.sh"
folder=$ROOT/build/test-release
# The package's key covers everything in deploy, and dpkg's status covers the bundled libraries.
key=$(cat build/test-packages/key tools/release /var/lib/dpkg/status - <<<"$HELM" | digest)
[ "$(cat "$folder/key" 2>/dev/null)" != "$key" ] || exit 0

export_base() {
  buildah push --quiet "$BASE_IMAGE" "docker-archive:$1:localhost/debian-base:latest"
}
rm -rf "$folder"
tools/release --fast --only "tarball${HELM:+,chart}" --package build/test-packages/muster_*.deb \
  "$folder/files"
in_store export_base "$folder/base.tar"
printf '%s' "$key" >"$folder/key"
