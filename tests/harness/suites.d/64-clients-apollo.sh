# shellcheck shell=bash
# about: Apollo's clients for Java, Spring Boot, Go and Node, on one node and on three
# lane: full
# needs: release apollo-clients java-examples test-venv
# cpu: 0.6
# seconds: 35
# minutes: 20
# covers: tests/clients/apollo/ tests/clients/apps/shared/ tests/clients/java/pom.xml tests/clients/support/ tests/apis/apollo/shared.py protocols/apis/apollo/
exec "$ROOT/tools/pytest" tests/clients/apollo "$@"
