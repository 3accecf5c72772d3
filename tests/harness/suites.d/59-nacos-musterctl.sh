# shellcheck shell=bash
# about: musterctl for configs and services; its progress output and shell completion
# lane: full
# needs: release test-venv
# cpu: 0.7
# seconds: 5
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_musterctl.py tools/musterctl/ protocols/apis/consul/
# covers: deploy/completion/ tests/system/operations/command_line.py tests/clients/support/
exec "$ROOT/tools/pytest" tests/apis/nacos/test_musterctl.py "$@"
