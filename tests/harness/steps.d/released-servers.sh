# shellcheck shell=bash
# about: the server of each release, compiled from this repository's history
# lane: long
# cpu: 2
# seconds: 1500
# minutes: 180
set -euo pipefail
releases=$(PYTHONPATH="$ROOT/tests" python3 -c 'from system import upgrade; print(*upgrade.RELEASES)')
for commit in $releases; do
  "$ROOT/tests/system/upgrade/released_server" "$commit"
done
