# shellcheck shell=bash
# about: administration of services, switches and health checks, on one node and three
# lane: full
# needs: release
# cpu: 0.2
# seconds: 20
# minutes: 10
# covers: protocols/apis/nacos/ tests/nacos/naming.py protocols/apis/consul/ tests/cluster/
# covers: tests/monitoring/asking.py
# asan: long
exec python3 "$ROOT/tests/nacos/naming.py" "$@"
