# about: every fuzz target replays its corpus (with --long: fuzzes for ten minutes)
# check: yes
# needs: asan-tests
# cpu: 1
# seconds: 15
# minutes: 15
# long-minutes: 160
# covers: protocols/ tests/fuzz/ tests/unit/protocols/base/filter/
seconds=0
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || { seconds=600 && export FUZZ_JOBS=2; }
exec bash "$ROOT/tests/fuzz/run.sh" $seconds
