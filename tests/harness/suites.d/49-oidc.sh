# shellcheck shell=bash
# about: successful and refused logins with a real OpenID Connect provider and a mock GitHub
# lane: full
# needs: release oidc-provider keycloak test-venv
# cpu: 0.9
# seconds: 5
# minutes: 10
# covers: tests/system/oidc/ tests/system/ldap/certificates.py tests/clients/support/ tests/apis/consul/acls.py
# covers: protocols/apis/nacos/ protocols/apis/consul/
exec "$ROOT/tools/pytest" tests/system/oidc "$@"
