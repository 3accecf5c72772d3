# shellcheck shell=bash
# about: config policies on every write path of Nacos, Consul, Apollo and Conflux
# needs: release test-venv
# cpu: 0.6
# seconds: 30
# covers: protocols/apis/changes/ protocols/base/validation/ tests/apis/changes/ tools/musterctl/
# covers: protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/apollo/ protocols/apis/conflux/
# covers: tests/apis/apollo/shared.py tests/apis/conflux/shared.py tests/apis/cross_api/full_node.py
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/changes "$@"
