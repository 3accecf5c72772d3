# shellcheck shell=bash
# about: Envoy, Python's gRPC, and the official definitions of xDS
# cpu: 0.8
# seconds: 15
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with xds-venv "$ROOT/tests/apis/xds/requirements.txt" >/dev/null
