#!/usr/bin/env bash
# tests/fuzz/run.sh SECONDS [TARGET...]: runs each fuzz target for so long, from
# the inputs in tests/fuzz/corpus/ (folder of the target's name), FUZZ_JOBS at a
# time (default 1). With 0 seconds, it only replays those inputs and the ones that
# earlier runs kept in build/fuzz-corpus/. `tools/test --only step-asan-tests`
# builds the targets. What breaks a target is kept in build/fuzz-findings/; run
# the target with that file to see it again.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib/common.sh"

seconds=$1
shift
findings="$ROOT/build/fuzz-findings"
logs="${MUSTER_TEST_LOGS:-$ROOT/build/test-logs}"
mkdir -p "$findings" "$logs"
# To libFuzzer, a time of 0 means no limit.
if [ "$seconds" = 0 ]; then
  limit=-runs=0 how=replayed
else
  limit=-max_total_time=$seconds how="in $seconds s"
fi

run_target() {
  local program=$1 name options=()
  name=$(basename "$program")
  mkdir -p "$ROOT/build/fuzz-corpus/$name" "$ROOT/tests/fuzz/corpus/$name"
  # Two habits of libFuzzer would take nine tenths of this target's time. It
  # searches the heap for leaks whenever an input leaves memory behind, as each
  # does in the cache of tokens; leaks are still reported at the end. And its
  # entropic schedule is slow with 10,000 features in an input.
  [ "$name" != fuzz_consul_api ] || options=(-detect_leaks=0 -entropic=0)
  if "$program" "$limit" -max_len=65536 -timeout=10 \
    -rss_limit_mb=2048 -print_final_stats=1 "${options[@]}" \
    -artifact_prefix="$findings/$name-" \
    "$ROOT/build/fuzz-corpus/$name" "$ROOT/tests/fuzz/corpus/$name" \
    >"$logs/fuzz-$name.log" 2>&1; then
    echo ok >"$logs/fuzz-$name.result"
  else
    echo failed >"$logs/fuzz-$name.result"
  fi
}

targets=()
while read -r program; do
  [ $# -gt 0 ] && [[ " $* " != *" $(basename "$program") "* ]] && continue
  targets+=("$program")
done < <(find "$ROOT/build/asan/tests/fuzz" -maxdepth 1 -type f -executable |
  sort)
[ ${#targets[@]} -gt 0 ] || die "no fuzz targets were built"

for program in "${targets[@]}"; do
  while [ "$(jobs -rp | wc -l)" -ge "${FUZZ_JOBS:-1}" ]; do wait -n; done
  run_target "$program" &
done
wait

passed=0 failed=0 inputs=0
for program in "${targets[@]}"; do
  name=$(basename "$program")
  runs=$(sed -n 's/^stat::number_of_executed_units: *//p' "$logs/fuzz-$name.log")
  inputs=$((inputs + ${runs:-0}))
  if [ -z "$(ls "$ROOT/tests/fuzz/corpus/$name")" ]; then
    # A replay would pass after running only the empty input.
    failed=$((failed + 1))
    echo "FAIL: $name has no seeds; add some to tests/fuzz/corpus/$name"
  elif [ "$(cat "$logs/fuzz-$name.result")" = ok ] && [ "${runs:-0}" -gt 0 ]; then
    passed=$((passed + 1))
    echo "$name: $runs inputs $how"
  else
    failed=$((failed + 1))
    echo "FAIL: $name, see $logs/fuzz-$name.log"
    tail -25 "$logs/fuzz-$name.log"
  fi
done
echo "board: suite=fuzz fuzz_inputs=$inputs fuzz_findings=$failed"
echo "$passed passed, $failed failed, 0 skipped"
[ $failed = 0 ]
