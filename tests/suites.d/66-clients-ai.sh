# shellcheck shell=bash
# about: the AI calls of Java's nacos-client and nacos-maintainer-client
# lane: full
# needs: release test-packages
# minutes: 10
exec python3 "$ROOT/tests/clients/ai/run.py"
