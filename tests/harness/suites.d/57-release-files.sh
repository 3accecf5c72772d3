# shellcheck shell=bash
# about: tools/release: checksums, licenses, the packaged chart, and when it refuses
# needs: release-files
# cpu: 0.9
# seconds: 8
# covers: tests/deploy/artifacts/ tools/release deploy/release/ deploy/container/engine.sh
exec python3 "$ROOT/tests/deploy/artifacts/files.py"
