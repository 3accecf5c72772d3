# shellcheck shell=bash
# about: Conflux's watches, tenants, approvals, encryption and commands, on one node and three
# lane: full
# needs: release test-venv
# cpu: 0.6
# seconds: 40
# minutes: 15
# covers: protocols/apis/conflux/ tests/apis/conflux/ protocols/apis/nacos/ protocols/apis/memquorum/ tools/musterctl/
# covers: tests/system/operations/command_line.py
# asan: long
# tsan: yes
# The suite conflux-basics runs the ignored modules.
exec "$ROOT/tools/pytest" tests/apis/conflux \
  --ignore=tests/apis/conflux/test_{configs,grpc_calls,matrix,queries,releases}.py "$@"
