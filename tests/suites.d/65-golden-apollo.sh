# shellcheck shell=bash
# about: recorded exchanges of a real Apollo 2.4, played again
# lane: full
# needs: release test-packages
# beside: clients-apollo
# minutes: 8
# asan: yes
# Most of its minute it waits for a poll that has to be held so long.
exec python3 "$ROOT/tests/golden/apollo_replay.py" "$@"
