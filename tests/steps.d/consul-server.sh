# shellcheck shell=bash
# about: a real Consul from conda-forge, unless CONSUL or PATH names one
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
version=1.7.3

install_consul() {
  if [ ! -e "$1/installed" ]; then
    rm -rf "$1"
    micromamba create -qy -p "$1" --override-channels -c conda-forge "consul=$version"
    touch "$1/installed"
  fi
  mkdir -p "$ROOT/build"
  rm -rf "$ROOT/build/consul-real"
  ln -s "$1" "$ROOT/build/consul-real"
}

if [ -n "${CONSUL:-}" ] || command -v consul >/dev/null; then exit 0; fi
# Without a Consul, the suite reports a skip.
command -v micromamba >/dev/null || exit 0
prefix="$(cache_folder conda)/consul-$version"
with_lock "$prefix.lock" install_consul "$prefix"
