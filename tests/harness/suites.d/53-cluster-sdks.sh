# shellcheck shell=bash
# about: real Nacos SDKs on a cluster whose nodes are killed and restarted
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.8
# seconds: 40
# minutes: 30
# covers: tests/clients/conftest.py tests/clients/test_cluster.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/system/cluster/ protocols/apis/nacos/ protocols/transport/grpc/
# With --long it adds the Java 2 SDK, and each scenario lasts three minutes.
exec "$ROOT/tools/pytest" tests/clients/test_cluster.py::test_{kill,rolling} "$@"
