# shellcheck shell=bash
# about: every released interface is still there, and the generated reference pages are current
# lane: fast
# needs: release test-venv
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: tests/harness/interfaces/ tests/system/upgrade/ protocols/ tools/musterctl/
# covers: deploy/docs/reference/ conf/ tests/harness/manual/pages.py
exec "$ROOT/tools/pytest" tests/harness/interfaces "$@"
