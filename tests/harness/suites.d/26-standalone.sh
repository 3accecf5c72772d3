# shellcheck shell=bash
# about: every source file compiles outside its unity batch
# check: yes
# lane: long
# needs: unit-tests
# background: yes
# cpu: 2
# seconds: 1000
# minutes: 60
# covers: protocols/ tools/ tests/unit/ tests/sim/ tests/harness/lint/
exec python3 "$ROOT/tests/harness/lint/standalone.py"
