# about: every fuzz target for 15 seconds (with --long: ten minutes)
# lane: full
# needs: test-packages
# builds: fuzz fuzz_targets
# minutes: 60
seconds=15
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || seconds=600
exec bash "$ROOT/tests/fuzz/run.sh" $seconds
