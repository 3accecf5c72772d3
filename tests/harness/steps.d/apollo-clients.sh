# shellcheck shell=bash
# about: Apollo's clients for Java, Go and Node
# needs: nacos-sdks java-examples
# cpu: 0.8
# seconds: 35
# minutes: 30
# It follows nacos-sdks, which compiles the Go packages that they share.
exec python3 "$ROOT/tests/clients/install.py" apollo-clients
