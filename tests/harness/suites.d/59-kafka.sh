# shellcheck shell=bash
# about: MemQuorum's input from a real Kafka and a mock one, through failures on both sides
# lane: full
# needs: release test-venv kafka-jars
# cpu: 0.35
# seconds: 100
# minutes: 15
# covers: protocols/apis/memquorum/ tests/apis/memquorum/ tests/clients/support/ tests/system/monitoring/asking.py
# asan: long
exec "$ROOT/tools/pytest" tests/apis/memquorum/kafka "$@"
