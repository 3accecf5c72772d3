# shellcheck shell=bash
# about: Spring Cloud Alibaba, Dubbo, and the Java SDK's locks and fuzzy watches
# lane: full
# needs: release nacos-apps java-examples test-venv
# cpu: 0.75
# seconds: 25
# minutes: 15
# covers: tests/clients/apps/ tests/clients/java/pom.xml tests/clients/support/ tests/system/cluster/network.py protocols/apis/nacos/ protocols/transport/grpc/
exec "$ROOT/tools/pytest" tests/clients/apps "$@"
