# about: all doctest programs of the release build
# lane: fast
# needs: unit-tests
# cpu: 0.5
# seconds: 290
# minutes: 25
# covers: protocols/ tools/musterctl/ tools/history/ conf/ tests/unit/ tests/sim/
exec python3 "$ROOT/tests/harness/support/ctest_counts.py" "$ROOT/build/release/tests"
