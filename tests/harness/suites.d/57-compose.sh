# about: the Compose files: one node, and three through a killed container and a lost volume
# needs: container-image compose prometheus
# cpu: 0.4
# seconds: 55
# minutes: 20
# covers: tests/deploy/container/ tests/system/monitoring/ deploy/compose/ deploy/monitoring/
exec python3 "$ROOT/tests/deploy/container/compose.py"
