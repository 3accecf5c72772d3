# shellcheck shell=bash
# about: the jars of a Kafka broker, from Maven
# cpu: 0.6
# seconds: 30
# minutes: 20
PYTHONPATH="$ROOT/tests" exec python3 -c 'from apis.memquorum.kafka import broker; broker.libraries()'
