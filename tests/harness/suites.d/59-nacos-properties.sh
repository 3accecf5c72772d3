# shellcheck shell=bash
# about: nodes that start with an application.properties of Nacos 2 and of Nacos 3
# lane: full
# needs: release test-venv
# cpu: 0.45
# seconds: 2
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/test_properties.py
exec "$ROOT/tools/pytest" tests/apis/nacos/test_properties.py "$@"
