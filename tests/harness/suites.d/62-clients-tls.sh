# shellcheck shell=bash
# about: the Java, Go and Python SDKs with mutual TLS
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 1.05
# seconds: 10
# minutes: 10
# covers: tests/clients/conftest.py tests/clients/test_tls.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ protocols/apis/nacos/ protocols/transport/grpc/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/clients/test_tls.py "$@"
