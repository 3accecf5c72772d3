# shellcheck shell=bash
# about: strict mode, the exposure report and the startup warnings
# lane: full
# needs: release test-venv
# cpu: 0.6
# seconds: 15
# minutes: 10
# asan: long
# tsan: yes
# covers: tests/system/strict/ tests/harness/interfaces/ actors/node/ protocols/ proto/doors/
exec "$ROOT/tools/pytest" tests/system/strict "$@"
