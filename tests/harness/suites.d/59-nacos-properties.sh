# shellcheck shell=bash
# about: nodes that start with an application.properties of Nacos 2 and of Nacos 3
# lane: full
# needs: release
# cpu: 0.45
# seconds: 2
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/properties.py
exec python3 "$ROOT/tests/apis/nacos/properties.py" "$@"
