# shellcheck shell=bash
# about: administration of services, switches and health checks, on one node and three
# lane: full
# needs: release preloads test-venv
# cpu: 0.2
# seconds: 20
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_naming.py protocols/apis/consul/ tests/system/cluster/
# covers: tests/system/monitoring/asking.py tests/apis/nacos/test_changing_nodes.py
# asan: long
exec "$ROOT/tools/pytest" tests/apis/nacos/test_{naming,changing_nodes}.py "$@"
