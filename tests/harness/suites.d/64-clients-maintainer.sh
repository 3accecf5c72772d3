# shellcheck shell=bash
# about: each method of Java's nacos-maintainer-client, on one node and on three
# lane: full
# needs: release nacos-apps test-venv
# cpu: 0.5
# seconds: 15
# minutes: 15
# covers: tests/clients/maintainer/ tests/clients/support/ tests/system/cluster/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/maintainer "$@"
