# shellcheck shell=bash
# about: npm's oidc-provider
# cpu: 0.5
# seconds: 6
# minutes: 10
exec python3 "$ROOT/tests/clients/install.py" oidc-provider
