# shellcheck shell=bash
# about: logins against a real OpenLDAP server and against faulty ones
# lane: full
# needs: release slapd test-venv
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/system/ldap/ tests/system/cluster/
exec "$ROOT/tools/pytest" tests/system/ldap "$@"
