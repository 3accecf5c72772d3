# about: MemQuorum's input from a real Kafka and a mock one, through failures of both sides
# lane: full
# needs: release test-packages
# minutes: 10
# asan: yes
exec python3 "$ROOT/tests/memquorum/kafka/run.py"
