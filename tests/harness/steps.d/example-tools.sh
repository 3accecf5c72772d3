# shellcheck shell=bash
# about: the Go application of deploy/examples, HAProxy, nginx and Unbound
# needs: nacos-sdks
# cpu: 0.6
# seconds: 7
# minutes: 15
# It follows nacos-sdks, which compiles the Go packages that they share.
exec python3 "$ROOT/tests/clients/install.py" example-tools
