# about: the Compose files: one node, and three through a killed container and a lost volume
# needs: container-image compose prometheus test-venv
# cpu: 0.4
# seconds: 55
# minutes: 20
# covers: tests/deploy/container/ tests/system/monitoring/ deploy/compose/ deploy/monitoring/
exec "$ROOT/tools/pytest" tests/deploy/container/test_compose.py "$@"
