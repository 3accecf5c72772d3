# shellcheck shell=bash
# about: HashiCorp Vault from conda-forge
# lane: long
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
prefix=$(conda_prefix vault vault=2.0.1)
mkdir -p "$ROOT/build"
ln -sfn "$prefix" "$ROOT/build/vault"
