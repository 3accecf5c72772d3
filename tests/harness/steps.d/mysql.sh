# shellcheck shell=bash
# about: MySQL from conda-forge
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
conda_packages mysql mysql-server=8.4.2
