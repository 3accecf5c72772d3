# shellcheck shell=bash
# about: search, history, rollback, grays, parts and capacity of configs
# lane: full
# needs: release
# minutes: 5
# asan: yes
exec python3 "$ROOT/tests/nacos/config.py"
