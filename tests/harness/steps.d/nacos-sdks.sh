# shellcheck shell=bash
# about: the Nacos SDKs for Java, Go, Python and Node, with their adapters
# cpu: 1
# seconds: 190
# minutes: 40
exec python3 "$ROOT/tests/clients/install.py" nacos-sdks
