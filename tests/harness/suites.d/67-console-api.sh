# shellcheck shell=bash
# about: the console's HTTP routes and their permissions, without a browser
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 20
# minutes: 10
# covers: protocols/apis/console/ tests/apis/console/ protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/admin/
# covers: tests/clients/support/
# asan: yes
exec "$ROOT/tools/pytest" tests/apis/console/test_routes.py "$@"
