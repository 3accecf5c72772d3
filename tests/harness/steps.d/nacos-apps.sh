# shellcheck shell=bash
# about: Spring Cloud Alibaba, Dubbo, and the programs that use Nacos' maintainer client
# cpu: 0.6
# seconds: 50
# minutes: 30
exec python3 "$ROOT/tests/clients/install.py" nacos-apps
