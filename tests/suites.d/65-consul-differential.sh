# about: random requests to a real Consul and to Muster; Consul's command line
# lane: long
# needs: release
# minutes: 20
exec python3 "$ROOT/tests/consul/run_real.py"
