# shellcheck shell=bash
# about: OpenTofu and its Consul provider, from conda-forge
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
conda_packages opentofu opentofu=1.11.5 terraform-provider-consul=2.23.0
