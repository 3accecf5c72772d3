# shellcheck shell=bash
# about: containerd and the CNI plugins from Debian, unpacked in build/kubelet, and CoreDNS from conda-forge
# cpu: 0.5
# seconds: 25
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
conda_packages coredns coredns=1.8.4

# Installing the package would start a containerd on this machine.
folder=$ROOT/build/kubelet
[ ! -e "$folder/unpacked" ] || exit 0
rm -rf "$folder"
mkdir -p "$folder"
cd "$folder"
apt-get download -q containerd containernetworking-plugins
for package in *.deb; do dpkg-deb -x "$package" .; done
rm ./*.deb
touch unpacked
