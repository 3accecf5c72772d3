# about: unit tests of the core and storage under ASan and UBSan; with --long all unit tests
# check: yes
# needs: asan-tests
# cpu: 1
# seconds: 150
# minutes: 25
# covers: protocols/ tools/musterctl/ tools/history/ conf/ tests/unit/ tests/sim/
set -uo pipefail
. "$ROOT/tests/harness/support/sanitizers.env"
which=(-L always_sanitized)
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || which=()

output=$(python3 "$ROOT/tests/harness/support/ctest_counts.py" "$ROOT/build/asan/tests" "${which[@]}")
status=$?
sum=${output##*$'\n'}
read -r passed _ failed _ <<<"$sum"
printf '%s\n' "${output%$'\n'*}"
printf 'board: suite=asan sanitized_tests=%s sanitizer_failures=%s\n' "$passed" "$failed"
printf '%s\n' "$sum"
exit $status
