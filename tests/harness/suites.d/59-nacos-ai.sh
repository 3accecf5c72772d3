# shellcheck shell=bash
# about: registries of MCP servers, agents, prompts and skills, on one node and three
# lane: full
# needs: release test-venv
# cpu: 0.15
# seconds: 45
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_ai.py tests/apis/nacos/test_mcp.py tests/clients/support/
exec "$ROOT/tools/pytest" tests/apis/nacos/test_ai.py tests/apis/nacos/test_mcp.py "$@"
