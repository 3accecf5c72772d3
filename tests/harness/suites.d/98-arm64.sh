# shellcheck shell=bash
# about: the unit tests and the Nacos SDKs, with ARM64 programs under qemu-user
# lane: named
# needs: nacos-sdks arm64-build test-venv
# cpu: 2
# seconds: 1200
# minutes: 120
# covers: tests/deploy/systems/
exec "$ROOT/tools/pytest" tests/deploy/systems -k arm64 "$@"
