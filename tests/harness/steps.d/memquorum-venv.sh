# shellcheck shell=bash
# about: Python's gRPC client and stub generator, for the MemQuorum tests
# cpu: 0.8
# seconds: 10
# minutes: 10
. "$ROOT/tools/lib/venv.sh"
python_with memquorum-venv "$ROOT/tests/apis/memquorum/requirements.txt" >/dev/null
