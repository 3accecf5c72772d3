# shellcheck shell=bash
# about: Helm, kubectl and a Kubernetes control plane from conda-forge, unless variables or PATH name them
# cpu: 0.7
# seconds: 35
# minutes: 20
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"

missing=no
for program in etcd helm kubectl kube-apiserver kube-controller-manager; do
  variable=$(tr a-z- A-Z_ <<<"$program")
  [ -n "${!variable:-}" ] || command -v "$program" >/dev/null || missing=yes
done
[ $missing = yes ] || exit 0
conda_packages kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 \
  kubernetes-helm=4.2.0 etcd=3.4.16
