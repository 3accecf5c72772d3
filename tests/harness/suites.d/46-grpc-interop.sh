# shellcheck shell=bash
# about: the gRPC server against gRPC's own clients for Go, Java and Python, and nghttp2's
# lane: full
# needs: release test-venv grpc-clients nacos-sdks
# cpu: 0.6
# seconds: 25
# minutes: 15
# covers: tests/apis/grpc_interop/ tests/requirements.txt tests/clients/support/ tests/clients/go/ protocols/transport/grpc/ protocols/transport/http/ protocols/apis/nacos/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/apis/grpc_interop "$@"
