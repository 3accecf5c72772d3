# shellcheck shell=bash
# about: the AI calls of Java's nacos-client and nacos-maintainer-client
# lane: full
# needs: release nacos-apps test-venv
# cpu: 0.45
# seconds: 10
# minutes: 12
# covers: tests/clients/ai/ tests/clients/support/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/ai "$@"
