# shellcheck shell=bash
# about: Python's gRPC client, for the Nacos recordings and the interoperability tests
# cpu: 0.8
# seconds: 8
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with golden-venv "$ROOT/tests/golden/requirements.txt" >/dev/null
