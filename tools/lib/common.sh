# shellcheck shell=bash
# Sourced by the scripts of tools/ and of tests/harness/suites.d/. Sets ROOT, and the
# words they share. Callers have set -euo pipefail.
ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
export ROOT

say() { printf '==> %s\n' "$*" >&2; }

die() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# as_root COMMAND...: directly, or through sudo.
as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  elif command -v sudo >/dev/null; then
    # A job of tools/test cannot read a password from the terminal.
    sudo ${MUSTER_TEST_JOB:+--non-interactive} "$@"
  else
    die "needs root or sudo: $*"
  fi
}

# cache_folder NAME: prints muster/NAME in the user's cache directory, and creates it.
cache_folder() {
  local folder="${XDG_CACHE_HOME:-$HOME/.cache}/muster/$1"
  mkdir -p "$folder" && printf '%s' "$folder"
}

# digest: prints a short cache key for its standard input.
digest() { sha256sum | cut -c1-16; }

# with_lock FILE COMMAND...: runs the command in a subshell that holds the lock.
with_lock() (
  exec {lock}>"$1" && flock "$lock" && "${@:2}" {lock}>&-
)

# debian_codename: prints the name of this system's release, such as bookworm.
debian_codename() { sed -n 's/^VERSION_CODENAME=//p' /etc/os-release; }
