# shellcheck shell=bash
# about: ruff and mypy
# cpu: 0.8
# seconds: 15
# covers: tests/harness/lint/requirements.txt
set -euo pipefail
. "$ROOT/tools/lib/venv.sh"
python_with lint-venv "$ROOT/tests/harness/lint/requirements.txt"
