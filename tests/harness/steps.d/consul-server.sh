# shellcheck shell=bash
# about: a real Consul from conda-forge, unless CONSUL or PATH names one
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
if [ -n "${CONSUL:-}" ] || command -v consul >/dev/null; then exit 0; fi
conda_packages consul-real consul=1.7.3
