# shellcheck shell=bash
# about: Spring Cloud Consul, Traefik, Patroni and PostgreSQL
# cpu: 0.6
# seconds: 50
# minutes: 30
exec python3 "$ROOT/tests/clients/install.py" consul-apps
