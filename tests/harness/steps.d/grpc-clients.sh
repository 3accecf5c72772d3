# shellcheck shell=bash
# about: gRPC's interoperability client, grpcurl and grpc-java
# needs: nacos-sdks
# cpu: 1
# seconds: 65
# minutes: 30
# It follows nacos-sdks, which compiles the Go packages that they share.
exec python3 "$ROOT/tests/clients/install.py" grpc-clients
