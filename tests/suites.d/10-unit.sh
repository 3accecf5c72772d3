# about: all doctest programs of the release build
# lane: fast
# needs: unit-tests
# cpu: 0.5
# seconds: 290
# minutes: 25
# covers: protocols/ tools/musterctl/ tools/history/ conf/ tests/unit/ tests/contract/ tests/sim/
exec python3 "$ROOT/tests/support/ctest_counts.py" "$ROOT/build/release/tests"
