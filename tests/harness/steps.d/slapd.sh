# shellcheck shell=bash
# about: OpenLDAP, unpacked from Debian's packages
# cpu: 0.5
# seconds: 8
# minutes: 15
set -euo pipefail
. "$ROOT/tools/lib/common.sh"
. "$ROOT/tools/lib/packages.sh"
unpack_packages "$ROOT/tests/system/ldap/packages.txt" "$ROOT/build/slapd"
