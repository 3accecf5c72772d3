# shellcheck shell=bash
# about: tools/run and tools/test in a minimal Debian 12, from a shallow clone
# lane: named
# needs: plain-debian-12 test-venv
# cpu: 2
# seconds: 1200
# minutes: 120
# covers: tests/deploy/systems/
exec "$ROOT/tools/pytest" tests/deploy/systems -k debian-12 "$@"
