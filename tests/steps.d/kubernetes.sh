# shellcheck shell=bash
# about: Helm, kubectl and a Kubernetes control plane from conda-forge, unless variables or PATH name them
# cpu: 0.7
# seconds: 35
# minutes: 20
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
packages=(kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 etcd=3.4.16)

install_programs() {
  if [ ! -e "$1/installed" ]; then
    rm -rf "$1"
    micromamba create -qy -p "$1" --override-channels -c conda-forge "${packages[@]}"
    touch "$1/installed"
  fi
  mkdir -p "$ROOT/build"
  rm -rf "$ROOT/build/kubernetes"
  ln -s "$1" "$ROOT/build/kubernetes"
}

missing=no
for program in etcd helm kubectl kube-apiserver kube-controller-manager; do
  variable=$(tr a-z- A-Z_ <<<"$program")
  [ -n "${!variable:-}" ] || command -v "$program" >/dev/null || missing=yes
done
[ $missing = yes ] || exit 0
# Without these programs, the suite reports a skip.
command -v micromamba >/dev/null || exit 0
prefix="$(cache_folder conda)/kubernetes-$(digest <<<"${packages[*]}")"
with_lock "$prefix.lock" install_programs "$prefix"
