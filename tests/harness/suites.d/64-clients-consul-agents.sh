# shellcheck shell=bash
# about: Patroni, consul-template and Spring on hosts with agents, while hosts, agents and nodes fail
# lane: long
# needs: release test-venv consul-clients consul-apps java-examples
# cpu: 0.45
# seconds: 260
# minutes: 25
# covers: tests/clients/consul/ tests/clients/support/ tests/apis/consul/ tests/system/cluster/network.py
# covers: protocols/apis/consul/ tools/agent/
exec "$ROOT/tools/pytest" tests/clients/consul/test_agents.py "$@"
