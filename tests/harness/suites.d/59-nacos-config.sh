# shellcheck shell=bash
# about: search, history, rollback, gray releases, parts and capacity of configs
# lane: full
# needs: release
# cpu: 0.35
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/config.py tests/clients/harness/
# asan: long
exec python3 "$ROOT/tests/apis/nacos/config.py" "$@"
