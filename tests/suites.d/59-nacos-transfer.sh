# shellcheck shell=bash
# about: import, export, clone and validation of configs, on one node and on three
# lane: full
# needs: release
# minutes: 5
# asan: yes
exec python3 "$ROOT/tests/nacos/transfer.py"
