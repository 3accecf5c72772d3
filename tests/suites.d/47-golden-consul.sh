# about: recorded exchanges of a real Consul 1.20 over HTTP and DNS, played again
# lane: full
# needs: release test-packages
# asan: yes
# minutes: 5
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with golden-consul-venv "$ROOT/tests/golden/consul_requirements.txt")" \
  "$ROOT/tests/golden/consul_replay.py" "$@"
