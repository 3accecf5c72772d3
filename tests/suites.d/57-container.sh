# about: the container image in podman: limits, secrets, seeding, and in place of Nacos
# needs: container-image nacos-sdks
# cpu: 0.6
# seconds: 30
# minutes: 20
# covers: tests/container/ tests/monitoring/asking.py tests/clients/harness/ deploy/container/
exec python3 "$ROOT/tests/container/image.py"
