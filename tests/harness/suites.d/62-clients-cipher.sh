# shellcheck shell=bash
# about: Java SDKs with an encryption plugin, on one node and on three
# lane: full
# needs: release nacos-sdks
# cpu: 0.7
# seconds: 10
# minutes: 10
# covers: tests/clients/run_cipher.py tests/clients/harness/ tests/clients/java/ tests/system/cluster/ tests/system/upgrade/contents.py protocols/apis/nacos/
exec python3 "$ROOT/tests/clients/run_cipher.py"
