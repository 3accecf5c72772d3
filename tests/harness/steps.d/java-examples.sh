# shellcheck shell=bash
# about: the Java applications of deploy/examples
# cpu: 0.5
# seconds: 30
# minutes: 30
# covers: deploy/examples/spring-cloud-alibaba/ deploy/examples/spring-cloud-consul/
# covers: deploy/examples/dubbo/ deploy/examples/apollo/
exec python3 "$ROOT/tests/clients/install.py" java-examples
