# shellcheck shell=bash
# about: Apollo's door: config service, Open API, rights, and what Nacos sees of it
# lane: full
# needs: release test-packages
# minutes: 10
# asan: yes
exec python3 "$ROOT/tests/apollo/run.py"
