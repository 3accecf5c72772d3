# about: the container image in podman: limits, secrets, seeding, and in place of Nacos
# needs: container-image nacos-sdks
# cpu: 0.6
# seconds: 30
# minutes: 20
# covers: tests/deploy/container/ tests/system/monitoring/asking.py tests/clients/harness/ deploy/container/
exec python3 "$ROOT/tests/deploy/container/image.py"
