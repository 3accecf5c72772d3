# about: Spring Cloud Consul, Traefik and Patroni on three nodes
# lane: long
# needs: release test-packages
# minutes: 30
exec python3 "$ROOT/tests/clients/consul/run_apps.py"
