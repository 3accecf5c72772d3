# shellcheck shell=bash
# about: the relocatable tarball in a minimal Debian image
# needs: release-files
# cpu: 0.7
# seconds: 15
# covers: tests/deploy/artifacts/ tests/deploy/container/ tools/release deploy/release/
exec python3 "$ROOT/tests/deploy/artifacts/tarball.py"
