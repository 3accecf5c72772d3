# shellcheck shell=bash
# about: tools/release: checksums, licenses, the packaged chart, and when it refuses
# needs: release-files
# cpu: 0.9
# seconds: 8
# covers: tests/release/ tools/release deploy/release/ deploy/container/engine.sh
exec python3 "$ROOT/tests/release/files.py"
