# shellcheck shell=bash
# build PRESET TARGET...: configures once, then builds; progress on the terminal.
# Fast when there is nothing to do: ninja looks at the files itself, and cmake
# runs again only if a CMake file or the set of source files has changed.
build() {
  local preset=$1
  shift
  configure "$preset"
  ninja -C "$ROOT/build/$preset" "$@" >&2
}

configure() {
  if [ ! -f "$ROOT/build/$1/build.ninja" ]; then
    say "configuring build/$1"
    (cd "$ROOT" && cmake --preset "$1" >&2)
  fi
}

# build_ahead PRESET TARGET: the same as a job in the background, with the CPU
# that nobody else wants. What fails is told by the next `build`.
build_ahead() {
  (
    configure "$1"
    exec nice -n 19 ninja -C "$ROOT/build/$1" -j "$(nproc)" "$2"
  ) >/dev/null 2>&1 &
}
