# shellcheck shell=bash
# ensure_packages FILE...: installs with apt what the lists name and is missing.
# A line of a list: package, the version everything was built and tested with,
# maybe a command; the package is left out where that command exists already.
# Of `one|other`, the first that the system offers is used. A package that ends
# with `?` is left out if the system does not offer it, and its suite reports a skip.

_installed_packages() {
  dpkg-query -W -f '${Package} ${db:Status-Status} ${Version}\n' 2>/dev/null |
    awk '$2 == "installed" {print $1, $3}'
}

# _with_apt FUNCTION ARGUMENTS...: apt fails if another apt holds its locks, so
# calls take turns.
_with_apt() { with_lock "$(cache_folder apt)/lock" "$@" >&2; }

# _update_index NAME COMMAND...: runs the command once per MUSTER_TEST_RUN, which
# tools/test sets; without it, at every call.
_update_index() {
  local stamp run=${MUSTER_TEST_RUN:-}
  stamp="$(cache_folder apt)/$1-updated-in-run"
  [ -z "$run" ] || [ "$(cat "$stamp" 2>/dev/null)" != "$run" ] || return 0
  "${@:2}" && printf '%s' "$run" >"$stamp"
}

# _choose_offered ARRAY APT-OPTION...: replaces each entry of the array with the
# name that the system offers.
_choose_offered() {
  local -n entries=$1
  local -a names chosen=()
  local entry name offered
  read -ra names <<<"$(tr '|?' '  ' <<<"${entries[*]}")"
  offered=$(LC_ALL=C apt-cache "${@:2}" policy "${names[@]}" |
    awk '/^[^ ]/ {sub(/:.*/, ""); name = $0} $1 == "Candidate:" && $2 != "(none)" {print name}')
  for entry in "${entries[@]}"; do
    for name in ${entry//[|?]/ }; do
      if grep -qxF "$name" <<<"$offered"; then
        chosen+=("$name")
        continue 2
      fi
    done
    [[ $entry = *'?' ]] || die "$(_system_name) does not offer the package ${entry//|/ or }." \
      "Muster is known to build only on Debian 12 and 13"
  done
  entries=("${chosen[@]}")
}

_install() {
  local -a packages=("$@")
  _update_index system as_root apt-get update -q || return
  _choose_offered packages
  [ ${#packages[@]} = 0 ] && return 0
  say "installing with apt: ${packages[*]}"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 \
    install -y -q --no-install-recommends "${packages[@]}"
}

# _download FOLDER PACKAGE...: also fetches the dependencies that are not installed.
# Users other than root get an index of their own, so that they need no sudo.
_download() {
  local -a packages=("${@:2}") options=()
  local index=system state
  if [ "$(id -u)" != 0 ]; then
    index=user state=$(cache_folder apt)
    mkdir -p "$state/lists/partial"
    options=(-o "Dir::State::Lists=$state/lists" -o "Dir::Cache=$state" -o Debug::NoLocking=true)
  fi
  _update_index $index apt-get "${options[@]}" update -q || return
  _choose_offered packages "${options[@]}"
  apt-get "${options[@]}" -o DPkg::Lock::Timeout=600 -o Dir::Cache::archives="$1" \
    install -y -q --no-install-recommends --reinstall --download-only "${packages[@]}"
}

_system_name() { sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release; }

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
  _with_apt _download "$folder/archives" "${packages[@]}" || return
  for archive in "$folder"/archives/*.deb; do
    dpkg-deb -x "$archive" "$folder" || return
  done
  (cd "$folder/archives" && printf '%s\n' *.deb) >"$folder/unpacking.txt"
  rm -rf "$folder/archives" && mv "$folder/unpacking.txt" "$folder/unpacked.txt"
}

# Debian's own part of a version (epoch, revision) may move with its updates.
_upstream() {
  local version="${1#*:}"
  printf '%s' "${version%-*}"
}

ensure_packages() {
  local -A have=()
  local -a missing=()
  local entry package version command has_listed_versions=no
  command -v dpkg-query >/dev/null ||
    die "$(_system_name) has no apt; use Debian 12 or 13, or the container image"
  [ "$(debian_codename)" != bookworm ] || has_listed_versions=yes
  while read -r package version; do have[$package]=$version; done \
    < <(_installed_packages)
  while read -r entry version command; do
    case "$entry" in '' | '#'*) continue ;; esac
    for package in ${entry//[|?]/ }; do
      [ -n "${have[$package]:-}" ] || continue
      # Debian 12 also offers the other names, but with versions that are too old.
      [ $has_listed_versions = no ] || [[ $entry = "$package"* ]] || continue
      [ $has_listed_versions = no ] ||
        [ "$(_upstream "${have[$package]}")" = "$(_upstream "$version")" ] ||
        say "note: $package is ${have[$package]}; tested with $version"
      continue 2
    done
    [ -n "$command" ] && command -v "$command" >/dev/null || missing+=("$entry")
  done < <(cat "$@")
  [ ${#missing[@]} = 0 ] || _with_apt _install "${missing[@]}"
}
