# shellcheck shell=bash
# about: Jaeger, compiled from source
# lane: long
# cpu: 1.5
# seconds: 220
# minutes: 60
exec python3 "$ROOT/tests/clients/install.py" jaeger
