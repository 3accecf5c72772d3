# shellcheck shell=bash
# about: the relocatable tarball in a minimal Debian image
# needs: release-files test-venv
# cpu: 0.7
# seconds: 15
# covers: tests/deploy/artifacts/ tests/deploy/container/ tools/release deploy/release/
exec "$ROOT/tools/pytest" tests/deploy/artifacts/test_tarball.py "$@"
