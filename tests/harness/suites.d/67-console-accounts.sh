# shellcheck shell=bash
# about: the console in Chromium, on a cluster of three with accounts and ACLs
# lane: full
# needs: release test-venv console-tools
# cpu: 0.7
# seconds: 135
# minutes: 20
# covers: protocols/apis/console/ tests/apis/console/ protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/admin/
# covers: tools/musterctl/ tests/clients/support/
exec "$ROOT/tools/pytest" tests/apis/console/pages -m accounts "$@"
