# shellcheck shell=bash
# about: actionlint from conda-forge, unless ACTIONLINT or PATH names it
# cpu: 0.5
# seconds: 10
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
command -v "${ACTIONLINT:-actionlint}" >/dev/null || conda_packages actionlint actionlint=1.7.12
