# shellcheck shell=bash
# about: the AI calls of Java's nacos-client and nacos-maintainer-client, and what SDK 3.3 adds
# lane: full
# needs: release nacos-apps test-venv
# cpu: 0.45
# seconds: 30
# minutes: 12
# covers: tests/clients/ai/ tests/clients/latest/ tests/clients/support/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/ai tests/clients/latest "$@"
