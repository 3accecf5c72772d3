# shellcheck shell=bash
# about: zones, and linked datacenters through cuts, killed leaders and restores; beside a real Consul
# lane: full
# needs: release consul-server test-venv
# cpu: 0.35
# seconds: 170
# minutes: 25
# covers: protocols/apis/federation/ protocols/apis/consul/ actors/core/federation/ actors/core/model/federation/
# covers: tests/system/backup/recovery.py
# covers: actors/core/cluster/ tools/musterctl/cluster/ tests/system/datacenters/
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/system/datacenters "$@"
