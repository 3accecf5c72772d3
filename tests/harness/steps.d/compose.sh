# shellcheck shell=bash
# about: Docker Compose from conda-forge, unless DOCKER_COMPOSE names the program
# cpu: 0.5
# seconds: 10
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/conda.sh"
[ -n "${DOCKER_COMPOSE:-}" ] || conda_packages compose docker-compose=5.5.1
