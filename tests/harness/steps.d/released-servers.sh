# shellcheck shell=bash
# about: the servers of the first and the last release, compiled from this repository's history
# lane: long
# cpu: 2
# seconds: 900
# minutes: 180
set -euo pipefail
releases=$(PYTHONPATH="$ROOT/tests" python3 -c 'from system import upgrade; print(*upgrade.RELEASES)')
for commit in "${releases%% *}" "${releases##* }"; do
  "$ROOT/tests/system/upgrade/released_server" "$commit"
done
