# shellcheck shell=bash
# about: Traefik, Patroni and PostgreSQL
# cpu: 0.6
# seconds: 35
# minutes: 30
exec python3 "$ROOT/tests/clients/install.py" consul-apps
