# about: Consul's API on three nodes: one set of data, kills, checks, ACLs
# lane: full
# needs: release test-packages
# minutes: 20
exec python3 "$ROOT/tests/consul/run.py"
