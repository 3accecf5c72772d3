# shellcheck shell=bash
# about: everything that tools/release builds, in build/test-release-complete
# lane: long
# needs: package release-files container-base kubernetes
# cpu: 0.9
# seconds: 110
# minutes: 30
# covers: tools/release deploy/ tests/deploy/artifacts/helm.sh tests/deploy/container/images.sh
# It runs after the step package, because both write files in the release build.
set -euo pipefail
. "$ROOT/tests/deploy/container/images.sh"
. "$ROOT/tests/deploy/artifacts/helm.sh"
folder=$ROOT/build/test-release-complete
key=$(cat build/test-release/key tests/deploy/container/images.sh | digest)
if [ -d "$folder" ] && [ "$(cat "$folder.key" 2>/dev/null)" = "$key" ]; then exit 0; fi

release_everything() {
  . "$ROOT/deploy/release/versions.sh"
  "$ROOT/tools/release" "$1" -- --pull-never --build-arg "BASE=$BASE_IMAGE"
  buildah rmi "muster:$(project_version)" >/dev/null
  buildah rmi --prune >/dev/null
}
rm -rf "$folder" "$folder.key"
# Without Helm, the suite reports a skip.
[ -n "$HELM" ] || exit 0
in_store release_everything "$folder"
printf '%s' "$key" >"$folder.key"
