# about: administration of services, switches and health checks, on one node and on three
# lane: full
# needs: release
# minutes: 10
# asan: yes
exec python3 "$ROOT/tests/nacos/naming.py"
