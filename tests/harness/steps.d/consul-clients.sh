# shellcheck shell=bash
# about: Consul's libraries, consul-template, HAProxy and VictoriaMetrics
# needs: nacos-sdks
# cpu: 0.8
# seconds: 60
# minutes: 30
# It follows nacos-sdks, which compiles the Go packages that they share.
exec python3 "$ROOT/tests/clients/install.py" consul-clients
