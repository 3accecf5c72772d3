# shellcheck shell=bash
# about: a complete release: the image archive, and the tarball on a minimal Debian 13 with MySQL
# lane: long
# needs: release-complete debian-13-root databases mysql test-venv
# cpu: 0.7
# seconds: 45
# minutes: 20
# covers: tests/deploy/artifacts/ tests/deploy/container/ tools/release deploy/
exec "$ROOT/tools/pytest" tests/deploy/artifacts/test_complete.py "$@"
