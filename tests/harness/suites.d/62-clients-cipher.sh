# shellcheck shell=bash
# about: Java SDKs with an encryption plugin, on one node and on three
# lane: full
# needs: release nacos-sdks test-venv
# cpu: 0.7
# seconds: 10
# minutes: 10
# covers: tests/clients/conftest.py tests/clients/test_cipher.py tests/clients/support/ tests/clients/java/ tests/system/cluster/ tests/system/upgrade/contents.py protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/clients/test_cipher.py "$@"
