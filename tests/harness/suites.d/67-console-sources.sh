# shellcheck shell=bash
# about: types, formatting and translations of the console's sources
# check: yes
# lane: full
# needs: console-tools
# cpu: 1.35
# seconds: 10
# minutes: 10
# covers: protocols/apis/console/ tests/apis/console/ tests/clients/harness/
exec python3 "$ROOT/tests/apis/console/sources.py" "$@"
