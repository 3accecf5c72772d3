# about: the container image in podman: limits, secrets, seeding, and in place of Nacos
# needs: container-image nacos-sdks test-venv
# cpu: 0.6
# seconds: 30
# minutes: 20
# covers: tests/deploy/container/ tests/system/monitoring/asking.py tests/clients/support/ deploy/container/
exec "$ROOT/tools/pytest" tests/deploy/container/test_image.py "$@"
