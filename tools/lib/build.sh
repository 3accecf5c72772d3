# shellcheck shell=bash
# build PRESET TARGET...: configures once, then builds; progress on the terminal.
# Fast when there is nothing to do: ninja looks at the files itself, and cmake
# runs again only if a CMake file or the set of source files has changed.
build() {
  local preset=$1
  shift
  mkdir -p "$ROOT/build"
  # Two ninjas in one folder would corrupt its logs.
  with_lock "$ROOT/build/$preset.lock" _configure_and_build "$preset" "$@" >&2
}

_configure_and_build() {
  local preset=$1 folder="$ROOT/build/$1" name
  local -a options=()
  shift
  # A folder keeps an option once it is on, because switching compiles everything again.
  for name in MUSTER_WERROR MUSTER_LINE_TABLES; do
    [ "${!name:-}" != 1 ] || options+=("-D$name:BOOL=ON")
  done
  # CMake cannot switch a folder to the compiler of a changed preset.
  if ! cmp -s "$ROOT/CMakePresets.json" "$folder/presets.json"; then
    say "configuring build/$preset"
    (cd "$ROOT" && cmake --fresh --preset "$preset" "${options[@]}") || return
    cp "$ROOT/CMakePresets.json" "$folder/presets.json"
  fi
  for name in "${options[@]}"; do
    grep -qx "${name#-D}" "$folder/CMakeCache.txt" || cmake "$name" "$folder" || return
  done
  # A run of CI should report every file that does not compile.
  [ -z "${CI:-}" ] || set -- -k 0 "$@"
  # Huge pages save clang 6% of its time on systems that use them only on request.
  GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1} ninja -C "$folder" -j "$(nproc)" "$@"
}

# build_sanitized PRESET: builds that preset's musterd. Suites look for musterctl
# beside it, and get that of the release build.
build_sanitized() {
  local programs=(musterd musterd-sample)
  # Only the long form of the damage suite runs a sanitized server with faults.
  [ "${MUSTER_TEST_LONG:-0}" = 0 ] || programs+=(musterd-fault)
  [ "${MUSTER_TEST_LONG:-0}$1" != 1asan ] || programs+=(muster-agent)
  build "$1" "${programs[@]}"
  # A hard link, because musterctl runs the agent from the folder of its real path.
  ln -f "$ROOT/build/release/musterctl" "$ROOT/build/$1/musterctl"
}

# announce_first_build: says how long to wait, unless the server has been built.
announce_first_build() {
  local cpu_minutes=38 cores minutes
  [ ! -x "$ROOT/build/release/musterd" ] || return 0
  cores=$(nproc)
  # The longest chain of compiler runs takes about three minutes.
  minutes=$((cpu_minutes / cores > 3 ? cpu_minutes / cores : 3))
  say "the first build takes about $minutes minutes with $cores cores, and up to three times" \
    "as long on a slow machine; later starts take seconds"
}
