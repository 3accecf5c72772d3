# shellcheck shell=bash
# ensure_packages FILE...: installs with apt what the lists name and is missing.
# A line of a list: package, the version everything was built and tested with,
# maybe a command; the package is left out where that command exists already.

_installed_packages() {
  dpkg-query -W -f '${Package} ${db:Status-Status} ${Version}\n' 2>/dev/null |
    awk '$2 == "installed" {print $1, $3}'
}

# _apt_get ARGUMENTS...: apt fails if another apt holds its locks, so calls take
# turns. The package index is updated once per MUSTER_TEST_RUN, which tools/test
# sets; without it, before every call.
_apt_get() {
  local state
  state=$(cache_folder apt)
  with_lock "$state/lock" _update_and_apt_get "$state/updated-in-run" "$@" >&2
}

_update_and_apt_get() {
  local stamp=$1 run=${MUSTER_TEST_RUN:-}
  shift
  if [ -z "$run" ] || [ "$(cat "$stamp" 2>/dev/null)" != "$run" ]; then
    as_root apt-get update -q || return
    printf '%s' "$run" >"$stamp"
  fi
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 "$@"
}

# unpack_packages LIST FOLDER: unpacks the listed packages into the folder, with
# their dependencies that are not installed. Use it for servers, because Debian
# starts those that are installed. The result is kept in the user's cache
# directory, keyed by the list's content. Concurrent calls are safe.
unpack_packages() {
  local key cached
  key=$({ cat "$1" /etc/os-release && uname -m; } | digest) || return
  cached="$(cache_folder debs)/$(basename "$2")-$key"
  with_lock "$cached.lock" _provide_unpacked "$1" "$cached" "$2"
}

_provide_unpacked() {
  local list=$1 cached=$2 folder=$3
  _is_unpacked "$cached" || _unpack "$list" "$cached" || return
  cmp -s "$cached/unpacked.txt" "$folder/unpacked.txt" && return 0
  # A symbolic link would not do: some servers run as a user who cannot enter the cache.
  rm -rf "$folder" "$folder.partial" && mkdir -p "$(dirname "$folder")" || return
  if ! cp -al "$cached" "$folder.partial" 2>/dev/null; then
    rm -rf "$folder.partial" && cp -a "$cached" "$folder.partial" || return
  fi
  mv "$folder.partial" "$folder"
}

_installed_names() { _installed_packages | cut -d' ' -f1 | LC_ALL=C sort -u; }

# The result lacks the dependencies that were installed then, so they must still be.
_is_unpacked() {
  [ -f "$1/unpacked.txt" ] &&
    [ -z "$(_installed_names | LC_ALL=C comm -13 - "$1/installed.txt")" ]
}

_unpack() {
  local list=$1 folder=$2 archive
  local -a packages
  mapfile -t packages < <(awk '!/^#/ && NF {print $1}' "$list")
  say "unpacking ${packages[*]}"
  rm -rf "$folder" && mkdir -p "$folder/archives/partial" || return
  _installed_names >"$folder/installed.txt"
  _apt_get install -y -q --no-install-recommends --reinstall --download-only \
    -o Dir::Cache::archives="$folder/archives" "${packages[@]}" || return
  for archive in "$folder"/archives/*.deb; do
    dpkg-deb -x "$archive" "$folder" || return
  done
  (cd "$folder/archives" && printf '%s\n' *.deb) >"$folder/unpacking.txt"
  as_root rm -rf "$folder/archives" && mv "$folder/unpacking.txt" "$folder/unpacked.txt"
}

# Debian's own part of a version (epoch, revision) may move with its updates.
_upstream() {
  local version="${1#*:}"
  printf '%s' "${version%-*}"
}

ensure_packages() {
  local -A have=()
  local -a missing=()
  local package version command
  while read -r package version; do have[$package]=$version; done \
    < <(_installed_packages)
  while read -r package version command; do
    case "$package" in '' | '#'*) continue ;; esac
    if [ -n "${have[$package]:-}" ]; then
      [ "$(_upstream "${have[$package]}")" = "$(_upstream "$version")" ] ||
        say "note: $package is ${have[$package]}; tested with $version"
    elif [ -z "$command" ] || ! command -v "$command" >/dev/null; then
      missing+=("$package")
    fi
  done < <(cat "$@")
  [ ${#missing[@]} = 0 ] && return 0
  say "installing with apt: ${missing[*]}"
  _apt_get install -y -q --no-install-recommends "${missing[@]}"
}
