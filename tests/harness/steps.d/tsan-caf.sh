# shellcheck shell=bash
# about: CAF with ThreadSanitizer, from the source of the installed Debian package
# lane: long
# background: yes
# cpu: 2
# seconds: 120
# minutes: 30
# ThreadSanitizer cannot see how an uninstrumented CAF hands messages from one thread
# to another, and would report each of them as a race.
set -euo pipefail
. "$ROOT/tools/lib/common.sh"

# CAF dereferences a null pointer to an empty tuple, which libstdc++'s assertions catch in
# unoptimized code.
compile=(clang++-22 -std=c++17 -w -fPIC -g1 -fsanitize=thread -D_GLIBCXX_NO_ASSERTIONS)
source_package=$(dpkg-query -W -f '${source:Package}=${source:Version}' libcaf-dev)
cached="$(cache_folder tsan-caf)/$({ echo "$source_package" && cat "$0"; } | digest)"

# Uses the machine's Debian mirror, with package lists of its own.
download() {
  local apt=(apt-get -q -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD")
  mkdir -p lists/partial
  # shellcheck disable=SC2016 # apt expands these
  apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' \
    'Created-By: Packages' "Codename: $(debian_codename)" 'Origin: Debian' | sort -u >sources.list
  "${apt[@]}" update
  "${apt[@]}" source --download-only --tar-only "$source_package"
  tar -xf ./*.orig.tar.* --strip-components=1
}

if [ ! -f "$cached/libcaf_io.a" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  download
  printf '#include <caf/all.hpp>\n' >all.hpp
  "${compile[@]}" -fpch-instantiate-templates -x c++-header all.hpp -o all.pch
  mkdir -p "$cached"
  for part in core io; do
    find "libcaf_$part/src" -name '*.cpp' -print0 |
      xargs -0 -P "$(nproc)" -I FILE "${compile[@]}" -include-pch all.pch -c FILE -o FILE.o
    find "libcaf_$part/src" -name '*.o' -exec ar qcs "libcaf_$part.a" {} +
    mv "libcaf_$part.a" "$cached/"
  done
fi
mkdir -p "$ROOT/build"
ln -sfn "$cached" "$ROOT/build/tsan-caf"
