# shellcheck shell=bash
# about: the same in Debian 13, from a source archive; its image; a cluster of both systems
# lane: named
# needs: release plain-debian-13 test-venv
# cpu: 2
# seconds: 1500
# minutes: 120
# covers: tests/deploy/systems/
exec "$ROOT/tools/pytest" tests/deploy/systems -k debian-13 "$@"
