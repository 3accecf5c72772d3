# shellcheck shell=bash
# about: policies and approvals on every write path of Nacos, Consul, Apollo and Conflux; webhooks
# needs: release test-venv
# cpu: 0.6
# seconds: 160
# covers: protocols/apis/changes/ protocols/base/validation/ tests/apis/changes/ tools/musterctl/
# covers: protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/apollo/ protocols/apis/conflux/
# covers: tests/apis/apollo/shared.py tests/apis/cross_api/full_node.py
# covers: protocols/frontend/webhooks/ tests/apis/conflux/
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/changes "$@"
