# shellcheck shell=bash
# about: the manual's links, size and line lengths, and the commands of its first pages
# needs: release test-venv
# cpu: 0.4
# seconds: 20
# covers: tests/harness/manual/ README.md deploy/docs/ deploy/demo/ conf/ protocols/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/harness/manual "$@"
