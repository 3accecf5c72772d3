# shellcheck shell=bash
# about: eight real Nacos SDKs against one node, including kill -9
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.35
# seconds: 80
# minutes: 15
# covers: tests/clients/conftest.py tests/clients/test_scenarios.py tests/clients/support/ tests/clients/java/ tests/clients/java_old/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ protocols/apis/nacos/ protocols/transport/grpc/
# covers: tests/apis/changes/support.py
# asan: long
exec "$ROOT/tools/pytest" tests/clients/test_scenarios.py "$@"
