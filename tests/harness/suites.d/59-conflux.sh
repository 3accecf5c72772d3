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
exec "$ROOT/build/test-venv/bin/python" "$ROOT/tests/apis/conflux/run.py" --rest "$@"
