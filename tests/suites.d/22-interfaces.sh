# shellcheck shell=bash
# about: routes, messages, settings, flags and metrics of every release are still there
# lane: fast
# needs: release
# cpu: 0.3
# seconds: 10
# minutes: 10
# covers: tests/interfaces/ tests/upgrade/ protocols/ tools/musterctl/ deploy/docs/reference/consul-endpoints.md deploy/docs/reference/nacos-endpoints.md
exec python3 "$ROOT/tests/interfaces/check.py"
