# shellcheck shell=bash
# about: Keycloak, downloaded and built
# lane: long
# cpu: 0.8
# seconds: 60
# minutes: 30
exec python3 "$ROOT/tests/clients/install.py" keycloak
