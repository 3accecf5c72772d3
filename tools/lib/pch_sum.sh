#!/usr/bin/env bash
# pch_sum.sh COMMAND...: runs the compiler and, if it made a precompiled header,
# writes the sum of the headers in it to FILE.sum, which ccache hashes in its place.
# Clang puts the clone's path into the header itself, and GCC makes none twice alike.
set -euo pipefail
"$@"
output='' rule=''
while [ $# -gt 1 ]; do
  case "$1" in
    -o) output=$2 ;;
    -MF) rule=$2 ;;
  esac
  shift
done
[[ $output == *.[pg]ch ]] || exit 0
# xargs reads escaped blanks as make does.
sed -e '1s/^[^:]*://' -e 's/\\$//' "$rule" | xargs cat | sha256sum >"$output.sum"
