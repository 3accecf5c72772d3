# shellcheck shell=bash
# about: Conflux' door: versions, release rules, watches, tenants and approval
# lane: full
# needs: release test-packages
# minutes: 10
# asan: yes
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with conflux-venv "$ROOT/tests/conflux/requirements.txt")" "$ROOT/tests/conflux/run.py"
