# about: GCC's warnings at -O2 for the files that the release build optimizes less
# check: yes
# lane: long
# needs: unit-tests
# background: yes
# cpu: 2
# seconds: 700
# minutes: 60
# covers: actors/ protocols/ storage/ tools/cmake/ tests/harness/lint/
exec python3 "$ROOT/tests/harness/lint/optimizer_warnings.py"
