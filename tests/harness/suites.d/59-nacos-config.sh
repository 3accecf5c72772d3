# shellcheck shell=bash
# about: search, history, rollback, gray releases, parts and capacity of configs
# lane: full
# needs: release test-venv
# cpu: 0.35
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_config.py tests/clients/support/
# asan: long
exec "$ROOT/tools/pytest" tests/apis/nacos/test_config.py "$@"
