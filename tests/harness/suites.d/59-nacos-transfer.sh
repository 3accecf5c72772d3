# shellcheck shell=bash
# about: import, export, clone and validation of configs, on one node and three
# lane: full
# needs: release test-venv
# cpu: 0.55
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_transfer.py tests/clients/support/
# asan: long
exec "$ROOT/tools/pytest" tests/apis/nacos/test_transfer.py "$@"
