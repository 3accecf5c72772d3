# shellcheck shell=bash
# about: PostgreSQL and MariaDB, unpacked from Debian's packages
# cpu: 0.5
# seconds: 15
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/packages.sh"
unpack_packages "$ROOT/tests/system/database/packages.txt" "$ROOT/build/databases"
