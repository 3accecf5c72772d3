# shellcheck shell=bash
# about: Conflux's REST, gRPC and GraphQL APIs on one node, and permissions for every route
# lane: full
# needs: release test-venv
# cpu: 1
# seconds: 5
# minutes: 10
# covers: protocols/apis/conflux/ tests/apis/conflux/
# asan: yes
exec "$ROOT/tools/pytest" tests/apis/conflux/test_{configs,grpc_calls,matrix,queries,releases}.py "$@"
