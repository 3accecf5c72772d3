# about: Consul's libraries for Go, Python and Node, consul-template, a scraper
# lane: full
# needs: release test-packages
# minutes: 20
exec python3 "$ROOT/tests/clients/consul/run.py"
