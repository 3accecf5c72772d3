# shellcheck shell=bash
# about: Rotel, an OpenTelemetry collector
# cpu: 0.5
# seconds: 4
# minutes: 10
exec python3 "$ROOT/tests/clients/install.py" rotel
