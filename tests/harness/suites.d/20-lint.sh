# about: rules of the source tree: who may include whom, sizes, banned calls
# check: yes
# lane: fast
# cpu: 0.95
# seconds: 15
# minutes: 10
# covers: *
exec python3 "$ROOT/tests/harness/lint/lint.py" "$ROOT"
