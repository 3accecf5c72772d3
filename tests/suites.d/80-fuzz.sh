# about: every fuzz target for half a minute (with --long: ten minutes)
# lane: full
# needs: test-packages
# builds: fuzz fuzz_targets
# minutes: 60
seconds=30
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || seconds=600
exec bash "$ROOT/tests/fuzz/run.sh" $seconds
