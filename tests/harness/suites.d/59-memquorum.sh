# shellcheck shell=bash
# about: MemQuorum's REST and gRPC APIs, streams and permissions, on one node
# lane: full
# needs: release test-venv
# cpu: 0.95
# seconds: 7
# minutes: 10
# covers: protocols/apis/memquorum/ tests/apis/memquorum/ protocols/apis/nacos/ actors/core/audit/
# covers: protocols/outbound/remote/ tests/apis/bridge/support.py
# asan: yes
exec "$ROOT/tools/pytest" tests/apis/memquorum/test_{values,streams,permissions,audit_limit,nacos}.py "$@"
