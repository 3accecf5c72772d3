# shellcheck shell=bash
# about: moto, which stands in for AWS KMS
# cpu: 0.8
# seconds: 20
# minutes: 10
# covers: tests/system/external/requirements-moto.txt
. "$ROOT/tools/lib/venv.sh"
python_with moto-venv "$ROOT/tests/system/external/requirements-moto.txt" >/dev/null
