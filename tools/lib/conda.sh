# shellcheck shell=bash
# Programs from conda-forge. Needs common.sh.

# A fresh Debian has no micromamba, so there the conda project's Python library installs.
_install_with_rattler() (
  venv=$(mktemp -d)
  trap 'rm -rf "$venv"' EXIT
  /usr/bin/python3 -m venv "$venv" && "$venv/bin/pip" install -q py-rattler==0.30.2 &&
    "$venv/bin/python" -I "$ROOT/tools/lib/conda_install.py" "$@"
)

_install_conda_prefix() {
  local prefix=$1
  [ ! -e "$prefix/installed" ] || return 0
  rm -rf "$prefix"
  if command -v micromamba >/dev/null; then
    micromamba create -qy -p "$prefix" --override-channels -c conda-forge "${@:2}" || return
  else
    _install_with_rattler "$@" || return
  fi
  touch "$prefix/installed"
}

# conda_prefix NAME PACKAGE=VERSION...: installs them in the cache, and prints the folder.
conda_prefix() {
  local prefix
  prefix="$(cache_folder conda)/$1-$(digest <<<"${*:2}")"
  with_lock "$prefix.lock" _install_conda_prefix "$prefix" "${@:2}" >&2 && printf '%s' "$prefix"
}

# conda_packages LINK NAME=VERSION...: installs them in the cache, as build/LINK.
# Without micromamba it does nothing, and the suite that needs them reports a skip.
conda_packages() {
  command -v micromamba >/dev/null || return 0
  local prefix
  prefix=$(conda_prefix "$@") || return
  mkdir -p "$ROOT/build"
  rm -rf "$ROOT/build/${1:?}"
  ln -s "$prefix" "$ROOT/build/$1"
}
