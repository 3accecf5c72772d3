# shellcheck shell=bash
# about: Apollo's clients for Java, Spring Boot, Go and Node, on one node and on three
# lane: full
# needs: release test-packages
# minutes: 15
exec python3 "$ROOT/tests/clients/apollo/run.py"
