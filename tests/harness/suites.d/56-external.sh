# shellcheck shell=bash
# about: external systems: new credentials without a restart, warnings and redirects
# lane: full
# needs: release test-venv moto-venv slapd oidc-provider prometheus databases kafka-jars vault
# cpu: 0.3
# seconds: 40
# minutes: 10
# asan: long
# tsan: yes
# covers: tests/system/external/ actors/support/external/ protocols/apis/conflux/ protocols/apis/changes/
# covers: protocols/apis/memquorum/ tests/system/ldap/ tests/system/oidc/ tests/system/traces/ tests/apis/conflux/
# covers: protocols/outbound/aws/ actors/support/sealing/ actors/node/storage_keys.cpp actors/node/encryption.cpp
# covers: protocols/outbound/remote/ tests/apis/bridge/support.py
exec "$ROOT/tools/pytest" tests/system/external "$@"
