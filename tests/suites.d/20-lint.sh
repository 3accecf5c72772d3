# about: rules of the source tree: who may include whom, sizes, banned calls
# lane: fast
# cpu: 1
# seconds: 25
# minutes: 10
# covers: *
exec python3 "$ROOT/tests/lint/lint.py" "$ROOT"
