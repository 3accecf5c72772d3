# shellcheck shell=bash
# about: Java SDKs with an encryption plug-in, on one node and on three
# lane: full
# needs: release test-packages
# minutes: 10
exec python3 "$ROOT/tests/clients/run_cipher.py"
