# shellcheck shell=bash
# about: Docker Compose from conda-forge, unless DOCKER_COMPOSE names the program
# cpu: 0.5
# seconds: 10
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
version=5.5.1

install_compose() {
  if [ ! -e "$1/installed" ]; then
    rm -rf "$1"
    micromamba create -qy -p "$1" --override-channels -c conda-forge "docker-compose=$version"
    touch "$1/installed"
  fi
  mkdir -p "$ROOT/build"
  ln -sfn "$1" "$ROOT/build/compose"
}

# Without Compose, the suite reports a skip.
if [ -n "${DOCKER_COMPOSE:-}" ] || ! command -v micromamba >/dev/null; then exit 0; fi
prefix="$(cache_folder conda)/docker-compose-$version"
with_lock "$prefix.lock" install_compose "$prefix"
