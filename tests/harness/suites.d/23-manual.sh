# shellcheck shell=bash
# about: the manual's links and page rules, and the commands of its tutorials and guides
# needs: release test-venv databases opentofu
# cpu: 0.4
# seconds: 180
# minutes: 15
# covers: tests/harness/manual/ README.md deploy/docs/ deploy/demo/ conf/ protocols/ tools/musterctl/
# covers: deploy/examples/ deploy/monitoring/ deploy/systemd/
# covers: tests/apis/sample/ tests/apis/sample_login/ tests/apis/sample_keys/
exec "$ROOT/tools/pytest" tests/harness/manual "$@"
