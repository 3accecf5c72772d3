# about: the simulation must find the bugs planted in the core: a sample after a change, all with --long
# check: yes
# needs: release
# background: yes
# cpu: 2
# seconds: 90
# minutes: 40
# long-minutes: 120
# covers: tests/sim/
which=(--if-changed)
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || which=(--all)
exec python3 "$ROOT/tests/sim/bug_bank.py" "${which[@]}"
