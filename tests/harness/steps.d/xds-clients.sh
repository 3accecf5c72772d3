# shellcheck shell=bash
# about: gRPC's xDS clients for Go and Java
# needs: grpc-clients
# cpu: 1
# seconds: 20
# minutes: 15
# It follows grpc-clients, which compiles the Go packages that they share.
exec python3 "$ROOT/tests/clients/install.py" xds-clients
