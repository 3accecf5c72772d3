# shellcheck shell=bash
# about: six real Nacos SDKs that log in: right and wrong passwords, permissions granted and revoked
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.95
# seconds: 35
# minutes: 15
# covers: tests/clients/conftest.py tests/clients/test_accounts.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ protocols/apis/nacos/ protocols/transport/grpc/
exec "$ROOT/tools/pytest" tests/clients/test_accounts.py::TestStandalone "$@"
