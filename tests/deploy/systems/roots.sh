# shellcheck shell=bash
# Minimal Debian systems in folders, made from this machine's package sources.
. "$ROOT/tools/lib/common.sh"

can_make_roots() { [ "$(id -u)" = 0 ] && unshare --mount --net true 2>/dev/null; }

# bootstrap CODENAME TARGET OPTION...: the target and the options are those of mmdebstrap.
bootstrap() {
  local file sources=()
  for file in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do
    grep -qs '^\(deb \|Types:\)' "$file" || continue
    sources=("$TMPDIR/${file##*/}")
    sed "s/$(debian_codename)/$1/g" "$file" >"${sources[0]}"
  done
  # A namespace of their own keeps the mounts from outliving a job that is killed.
  unshare --mount mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io "${@:3}" \
    "$1" "$2" "${sources[@]}"
}

# make_plain_root CODENAME FOLDER: it has nothing but sudo and a user named `user`, and reaches
# the package registries as this machine does.
make_plain_root() {
  local root=$2
  rm -rf --one-file-system "$root" && mkdir -p "${root%/*}"
  bootstrap "$1" "$root" --include=sudo
  cp /etc/hosts /etc/resolv.conf "$root/etc/"
  apt-config dump Acquire::Check-Date Acquire::Check-Valid-Until Acquire::http Acquire::https \
    --no-empty >"$root/etc/apt/apt.conf.d/90host"
  [ ! -d /usr/local/share/ca-certificates ] ||
    cp -rL /usr/local/share/ca-certificates "$root/usr/local/share/"
  # The root shares this machine's network, so packages must not start their servers.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  chroot "$root" useradd --create-home --shell /bin/bash user
  printf 'user ALL=(ALL) NOPASSWD: ALL\n' >"$root/etc/sudoers.d/user"
}

# root_folder NAME: prints the folder of that root, and links it as build/systems/NAME.
root_folder() {
  local folder
  folder="$(cache_folder systems)/$1"
  mkdir -p "$ROOT/build/systems" && ln -sfn "$folder" "$ROOT/build/systems/$1"
  printf '%s' "$folder"
}

# copy_source FOLDER clone|archive: gives the user of that root the last commit.
copy_source() {
  local source=$1/home/user/muster
  if [ "$2" = clone ]; then
    git clone --quiet --depth 1 "file://$ROOT" "$source"
  else
    mkdir "$source" && git -C "$ROOT" archive HEAD | tar -x -C "$source"
  fi
  chown -hR --reference="$1/home/user" "$source"
}

enter() { "$ROOT/tests/deploy/systems/enter" "$@"; }

# install_as_user FOLDER: does the part of the two commands that needs the network, and records
# its CPU time in the log.
install_as_user() {
  enter "$1" user 'time tools/run --version; time tools/test --prepare'
}
