# shellcheck shell=bash
# about: Python's DNS client, for the Consul recordings
# cpu: 0.8
# seconds: 6
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with golden-consul-venv "$ROOT/tests/golden/consul_requirements.txt" >/dev/null
