# shellcheck shell=bash
# about: registries of MCP servers, agents, prompts and skills, on one node and on three
# lane: full
# needs: release
# minutes: 5
exec python3 "$ROOT/tests/nacos/ai.py"
