# shellcheck shell=bash
# about: real Nacos SDKs under rate limits and overload, and at nodes that start, stop or have no leader
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.25
# seconds: 120
# minutes: 15
# covers: tests/clients/conftest.py tests/clients/test_refusals.py tests/clients/support/ tests/clients/java/ tests/clients/java_old/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/system/monitoring/asking.py protocols/apis/nacos/ protocols/transport/grpc/ protocols/transport/http/
exec "$ROOT/tools/pytest" tests/clients/test_refusals.py "$@"
