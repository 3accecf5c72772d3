# shellcheck shell=bash
# about: released interfaces are still there; the reference, OpenAPI and runbooks are current
# lane: fast
# needs: release test-venv
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: tests/harness/interfaces/ tests/system/upgrade/ protocols/ tools/musterctl/
# covers: deploy/docs/reference/ conf/ tests/harness/manual/pages.py
# covers: deploy/docs/troubleshooting/ deploy/monitoring/alerts.yml
exec "$ROOT/tools/pytest" tests/harness/interfaces "$@"
