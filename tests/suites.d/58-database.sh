# about: the mirror, the take-over and musterctl migrate, with a real PostgreSQL and MariaDB
# lane: full
# needs: release test-packages
# minutes: 8
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/packages.sh"
unpack_packages "$ROOT/tests/database/packages.txt" "$ROOT/build/databases"
exec python3 "$ROOT/tests/database/run.py"
