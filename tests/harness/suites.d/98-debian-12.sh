# shellcheck shell=bash
# about: tools/run and tools/test in a minimal Debian 12, from a shallow clone
# lane: named
# needs: plain-debian-12
# cpu: 2
# seconds: 1200
# minutes: 120
# covers: tests/deploy/systems/
exec python3 "$ROOT/tests/deploy/systems/run.py" debian-12 "$@"
