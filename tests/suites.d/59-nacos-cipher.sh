# shellcheck shell=bash
# about: encryption at rest: switching it on, new keys under load, snapshots, restore
# lane: full
# needs: release
# minutes: 30
# The released server is built at the first run (tests/upgrade/released_server).
exec python3 "$ROOT/tests/nacos/cipher.py"
