# shellcheck shell=bash
# about: real SDKs that are logged in at three nodes, one of which is killed
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.8
# seconds: 50
# minutes: 20
# covers: tests/clients/conftest.py tests/clients/test_accounts.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ tests/system/cluster/ protocols/apis/nacos/ protocols/transport/grpc/
exec "$ROOT/tools/pytest" tests/clients/test_accounts.py::TestCluster "$@"
