# shellcheck shell=bash
# Programs from conda-forge for the tests. Needs common.sh.

install_conda_prefix() {
  local prefix=$1 link=$2
  shift 2
  if [ ! -e "$prefix/installed" ]; then
    rm -rf "$prefix"
    micromamba create -qy -p "$prefix" --override-channels -c conda-forge "$@"
    touch "$prefix/installed"
  fi
  mkdir -p "$ROOT/build"
  rm -rf "$ROOT/build/${link:?}"
  ln -s "$prefix" "$ROOT/build/$link"
}

# conda_packages LINK NAME=VERSION...: installs them in the cache, as build/LINK.
# Without micromamba it does nothing, and the suite that needs them reports a skip.
conda_packages() {
  command -v micromamba >/dev/null || return 0
  local prefix
  prefix="$(cache_folder conda)/$1-$(digest <<<"${*:2}")"
  with_lock "$prefix.lock" install_conda_prefix "$prefix" "$@"
}
