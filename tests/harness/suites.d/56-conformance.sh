# shellcheck shell=bash
# about: limits, authentication, audit, traces, metrics, draining and slow readers on every API
# lane: full
# needs: release test-venv
# cpu: 0.2
# seconds: 25
# minutes: 10
# asan: long
# tsan: yes
# covers: tests/apis/conformance/ tests/apis/sample/ actors/node/ protocols/ proto/doors/
# covers: tests/apis/sample_login/ tests/apis/sample_keys/ actors/support/sealing/
# covers: deploy/docs/internals/extensions.md
exec "$ROOT/tools/pytest" tests/apis/conformance "$@"
