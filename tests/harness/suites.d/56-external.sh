# shellcheck shell=bash
# about: external systems: new credentials without a restart, warnings and redirects
# lane: full
# needs: release test-venv slapd oidc-provider prometheus databases kafka-jars vault
# cpu: 0.3
# seconds: 30
# minutes: 10
# asan: long
# tsan: yes
# covers: tests/system/external/ actors/support/external/ protocols/apis/conflux/ protocols/apis/changes/
# covers: protocols/apis/memquorum/ tests/system/ldap/ tests/system/oidc/ tests/system/traces/ tests/apis/conflux/
exec "$ROOT/tools/pytest" tests/system/external "$@"
