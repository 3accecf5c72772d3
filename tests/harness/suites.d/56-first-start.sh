# shellcheck shell=bash
# about: what containers rely on: seeded configs, secret files, musterctl health, a memory limit
# lane: full
# needs: release
# cpu: 0.3
# seconds: 15
# minutes: 10
# covers: tests/system/operations/first_start.py actors/node/ tools/musterctl/
exec python3 "$ROOT/tests/system/operations/first_start.py"
