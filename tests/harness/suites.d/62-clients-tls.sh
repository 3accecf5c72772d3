# shellcheck shell=bash
# about: the Java, Go and Python SDKs with mutual TLS
# lane: full
# needs: release nacos-sdks
# cpu: 1.05
# seconds: 10
# minutes: 10
# covers: tests/clients/run.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ protocols/apis/nacos/ protocols/transport/grpc/ tools/musterctl/
exec python3 "$ROOT/tests/clients/run.py" --tls --sdk java3,java2,go,python-grpc \
  --scenario publish-get-remove,listen-20-changes,subscribe
