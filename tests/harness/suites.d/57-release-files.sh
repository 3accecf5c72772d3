# shellcheck shell=bash
# about: tools/release: checksums, licenses, the packaged chart, and when it refuses
# needs: release-files test-venv
# cpu: 0.9
# seconds: 8
# covers: tests/deploy/artifacts/ tools/release deploy/release/ deploy/container/engine.sh
exec "$ROOT/tools/pytest" tests/deploy/artifacts/test_{files,refusals}.py "$@"
