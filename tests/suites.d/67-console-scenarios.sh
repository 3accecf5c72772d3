# shellcheck shell=bash
# about: the console in Chromium: node failures, long lists, single sign-on and Apollo's pages
# lane: full
# needs: release console-venv console-tools oidc-provider
# cpu: 0.5
# seconds: 105
# minutes: 20
# covers: protocols/console/ tests/console/ protocols/nacos/ protocols/consul/ protocols/muster/
# covers: protocols/apollo/ tests/apollo/shared.py tests/oidc/ tests/ldap/certificates.py
# covers: tests/clients/harness/ protocols/xds/server/status.cpp protocols/k8s/sync/
exec "$ROOT/build/console-venv/bin/python" "$ROOT/tests/console/run.py" --alone "$@"
