# shellcheck shell=bash
# about: the console in Chromium: node failures, long lists, single sign-on and Apollo's pages
# lane: full
# needs: release test-venv console-tools oidc-provider
# cpu: 0.5
# seconds: 105
# minutes: 20
# covers: protocols/apis/console/ tests/apis/console/ protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/admin/
# covers: protocols/apis/apollo/ tests/apis/apollo/shared.py tests/system/oidc/ tests/system/ldap/certificates.py
# covers: tests/clients/support/ protocols/apis/xds/server/status.cpp protocols/apis/k8s/sync/
# covers: tests/apis/sample_login/
exec "$ROOT/tools/pytest" tests/apis/console/pages -m "not accounts and not no_accounts" "$@"
