# shellcheck shell=bash
# about: types, formatting and translations of the console's sources
# check: yes
# lane: full
# needs: console-tools test-venv
# cpu: 1.35
# seconds: 10
# minutes: 10
# covers: protocols/apis/console/ tests/apis/console/ tests/clients/support/
# covers: actors/core/rollout/ actors/core/model/changes/ protocols/apis/changes/
exec "$ROOT/tools/pytest" tests/apis/console/test_sources.py "$@"
