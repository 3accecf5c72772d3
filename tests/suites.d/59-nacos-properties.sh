# about: nodes that start with an application.properties of Nacos 2 and of Nacos 3
# lane: full
# needs: release
# minutes: 5
exec python3 "$ROOT/tests/nacos/properties.py"
