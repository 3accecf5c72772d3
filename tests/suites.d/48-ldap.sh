# shellcheck shell=bash
# about: logins against a real OpenLDAP server and against faulty ones
# lane: full
# needs: release slapd
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/ldap/ tests/cluster/
exec python3 "$ROOT/tests/ldap/run.py" "$@"
