# shellcheck shell=bash
# about: the migration's applications, and the programs that use Nacos' maintainer client
# needs: java-examples
# cpu: 0.6
# seconds: 35
# minutes: 30
exec python3 "$ROOT/tests/clients/install.py" nacos-apps
