# shellcheck shell=bash
# about: Host agents: their files, checks, API and DNS, and hosts and members that fail
# lane: full
# needs: release test-venv consul-clients consul-server
# cpu: 0.3
# seconds: 50
# minutes: 20
# asan: long
# tsan: yes
# covers: tests/apis/consul/ tests/system/cluster/network.py protocols/apis/consul/ tools/agent/ tools/musterctl/consul/
folder=$(dirname "${MUSTERD:-$ROOT/build/release/musterd}")
# With --long, build/asan has a sanitized agent too.
if [ "${MUSTER_TEST_LONG:-0}" = 1 ] && [ -x "$folder/muster-agent" ]; then
  export MUSTERCTL=$folder/musterctl
fi
exec "$ROOT/tools/pytest" tests/apis/consul/agent "$@"
