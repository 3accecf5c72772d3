# shellcheck shell=bash
# The compilers and tools that Muster needs in newer versions than Debian has. A tool on the PATH
# is used if it is new enough. Any other is installed in the user's cache directory, so that the
# system's own stays as it is. Needs common.sh, and the packages of packages.txt.
. "$ROOT/tools/lib/conda.sh"

# Only scripts that read this file find the installed tools.
TOOLCHAIN_BIN=${XDG_CACHE_HOME:-$HOME/.cache}/muster/toolchain/bin
[[ :$PATH: = *":$TOOLCHAIN_BIN:"* ]] || export PATH=$TOOLCHAIN_BIN:$PATH
# pyenv looks for .python-version here, whatever the working directory is.
export PYENV_DIR=$ROOT

# _version_of COMMAND...: prints the first version number in the command's output.
_version_of() {
  local output
  output=$("$@" 2>/dev/null) && [[ $output =~ [0-9]+(\.[0-9]+)* ]] &&
    printf '%s' "${BASH_REMATCH[0]}"
}

# _is_at_least VERSION COMMAND...
_is_at_least() {
  local found
  found=$(_version_of "${@:2}") && printf '%s\n' "$1" "$found" | sort -C -V
}

# _is_release_of VERSION COMMAND...
_is_release_of() { [[ $(_version_of "${@:2}") = "$1".* ]]; }

# _wrap NAME COMMAND...: makes NAME run the command. Unlike a link, this lets a program find its
# own folder, and can add arguments.
_wrap() {
  local command=("${@:2}")
  printf '#!/usr/bin/env bash\nexec %s "$@"\n' "${command[*]@Q}" >"$TOOLCHAIN_BIN/$1" &&
    chmod +x "$TOOLCHAIN_BIN/$1"
}

# _expose FOLDER NAME...: puts these programs of the folder on the PATH.
_expose() {
  local name
  for name in "${@:2}"; do
    _wrap "$name" "$1/$name" || return
  done
}

# _expose_from_conda PACKAGE=VERSION NAME...
_expose_from_conda() {
  local prefix
  prefix=$(conda_prefix "${1%=*}" "$1") && _expose "$prefix/bin" "${@:2}"
}

# install_gcc VERSION ARCHITECTURE PREFIX: the commands' names start with the prefix. The compiler
# takes the C library from this system, like all other libraries, and not from conda-forge.
install_gcc() {
  local platform=${2/x86_64/64} prefix gcc libgcc specs name
  prefix=$(conda_prefix gcc "gxx_impl_linux-$platform=$1") || return
  gcc=$prefix/bin/$2-conda-linux-gnu-gcc
  libgcc=$("$gcc" -print-libgcc-file-name) || return
  # conda-forge's own specs put the compiler's folder into each program's library search path, even
  # in a package. LD_RUN_PATH does so only for programs that have no such path of their own.
  # The added rule names the folder of Debian's headers and libraries for the architecture.
  specs=$("$gcc" -dumpspecs) || return
  printf '%s\n' "$specs" '' '*multilib:' ".:../lib:$2-linux-gnu ;" '' >"${libgcc%/*}/specs"
  for name in cc gcc c++ g++; do
    _wrap "$3$name" env "LD_RUN_PATH=$prefix/lib" "$prefix/bin/$2-conda-linux-gnu-$name" \
      --sysroot=/ || return
    # ccache tells compilers apart by their dates.
    touch -r "$libgcc" "$TOOLCHAIN_BIN/$3$name"
  done
}

_install_gcc() { install_gcc "$1" "$(uname -m)" ''; }
_install_node() { _expose_from_conda "nodejs=$1" node npm npx; }
_install_python() { _expose_from_conda "python=$1" python3; }

# CMake also searches its own prefix, where conda-forge would put libraries that hide Debian's.
_install_cmake() {
  local venv=${TOOLCHAIN_BIN%/bin}/cmake
  /usr/bin/python3 -m venv --clear "$venv" && "$venv/bin/pip" install -q "cmake==$1.*" &&
    _expose "$venv"/lib/python*/site-packages/cmake/data/bin cmake cpack ctest
}

_install_java() {
  local prefix authorities=/etc/ssl/certs/java/cacerts
  prefix=$(conda_prefix openjdk "openjdk=$1") || return
  # A company's mirror may need an authority that only the system knows.
  [ ! -f "$authorities" ] || ln -sf "$authorities" "$prefix/lib/jvm/lib/security/cacerts"
  # These are links, because Maven follows them to find the JDK.
  ln -sf "$prefix"/lib/jvm/bin/{java,javac,jar,keytool} "$TOOLCHAIN_BIN"
}

# Debian's Go downloads the newer one as a module, whose files are not executable.
_install_go() {
  local folder
  folder=$(cd / && go mod download -json \
    "golang.org/toolchain@v0.0.1-go$1.5.linux-$(go env GOHOSTARCH)" |
    sed -n 's/^\t"Dir": "\(.*\)",$/\1/p') &&
    chmod -R a+x "$folder/bin" "$folder/pkg/tool" && _expose "$folder/bin" go
}

# Debian's Maven downloads the newer one.
_install_maven() {
  local folder=${TOOLCHAIN_BIN%/bin}
  (cd "$folder" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
    "-Dartifact=org.apache.maven:apache-maven:$1.3:tar.gz:bin" -DoutputDirectory=. &&
    tar -xf "apache-maven-$1.3-bin.tar.gz" && rm "apache-maven-$1.3-bin.tar.gz") &&
    _expose "$folder/apache-maven-$1.3/bin" mvn
}

# _ensure_tool NAME CHECK VERSION COMMAND...: the command prints the tool's version.
_ensure_tool() {
  "${@:2}" && return 0
  say "installing $1 $3 in ${TOOLCHAIN_BIN%/bin}"
  mkdir -p "$TOOLCHAIN_BIN"
  with_lock "$TOOLCHAIN_BIN.lock" "_install_${1,,}" "$3" >&2 && hash -r && "${@:2}" ||
    die "Muster needs $1 $3, which could not be installed; install it and put it on the PATH"
}

ensure_build_tools() {
  _ensure_tool GCC _is_at_least 16 c++ -dumpfullversion
  _ensure_tool CMake _is_at_least 4.4 cmake --version
  _ensure_tool Node _is_at_least 26 node --version
  # The tests' libraries are not built for every Python, so a newer one will not do.
  _ensure_tool Python _is_release_of "$(<"$ROOT/.python-version")" python3 --version
}

# These two are for the SDKs in the tests. They need Debian's golang and maven.
ensure_go() { _ensure_tool Go _is_at_least 1.27 env GOTOOLCHAIN=local go version; }

ensure_java() {
  # Maven prefers this variable to the PATH.
  [ -z "${JAVA_HOME:-}" ] || _is_at_least 25 "$JAVA_HOME/bin/javac" --version || unset JAVA_HOME
  _ensure_tool Java _is_at_least 25 javac --version
  _ensure_tool Maven _is_at_least 3.10 mvn -B --version
}
