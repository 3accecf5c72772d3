# shellcheck shell=bash
# python_with NAME REQUIREMENTS: prints the Python of build/NAME, a virtual
# environment with the packages of that file. The environment is kept in the
# user's cache directory, keyed by the file's content, and build/NAME links to it.
# Concurrent calls are safe.
# shellcheck source=common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$ROOT/tools/lib/toolchain.sh"

python_with() {
  local link="$ROOT/build/$1" key venv
  key=$({ cat "$2" && python3 -S -c 'import sys; print(sys.version, sys.base_prefix)'; } |
    digest) || return
  venv="$(cache_folder venvs)/$1-$key"
  with_lock "$venv.lock" _provide_venv "$venv" "$2" "$link" >&2 || return
  printf '%s' "$link/bin/python"
}

_provide_venv() {
  local venv=$1 requirements=$2 link=$3
  if ! cmp -s "$requirements" "$venv/installed.txt"; then
    python3 -m venv --clear "$venv" &&
      "$venv/bin/pip" install -q -r "$requirements" &&
      cp "$requirements" "$venv/installed.txt" || return
  fi
  [ "$link" -ef "$venv" ] ||
    { mkdir -p "$(dirname "$link")" && rm -rf "$link" && ln -s "$venv" "$link"; }
}
