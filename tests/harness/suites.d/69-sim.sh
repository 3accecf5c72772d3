# about: the simulation's worlds with many seeds after a change; new ones each day with --long
# check: yes
# needs: unit-tests
# background: yes
# cpu: 1
# seconds: 70
# minutes: 60
# long-minutes: 180
# covers: tests/sim/ tests/unit/actors/runtime/partition/ tests/unit/actors/core/
built=$ROOT/build/release/tests
first=1001
[ "${MUSTER_TEST_LONG:-0}" = 0 ] || first=$(date +%Y%m%d)000
passed=0 failed=0

# simulate NAME PROGRAM SEEDS FUNCTION [ARGUMENT...] calls the function with the program, the
# number of seeds and the arguments. Without --long, a run that has passed with the same sources
# is neither repeated nor counted.
simulate() {
  local name=$1 program=$built/$2 seeds=$3 marker=''
  if [ "${MUSTER_TEST_LONG:-0}" = 1 ]; then
    seeds=$((seeds * 20))
  elif marker=$(python3 "$ROOT/tests/sim/unchanged.py" "$program" "$first" "$seeds" "${@:4}") &&
    [ -e "$marker" ]; then
    echo "$name did not run, because it has passed with the same sources."
    return
  fi
  if "$4" "$program" "$seeds" "${@:5}"; then
    passed=$((passed + 1))
    [ -z "$marker" ] || touch "$marker"
  else
    echo "FAIL: $name"
    failed=$((failed + 1))
  fi
}
run_world() { "$1" --world "$3" --seed "$first" --count "$2" --ms "$4"; }
run_cases() { env "MUSTER_$3_SEED=$first" "MUSTER_$3_SEEDS=$2" "$1" "${@:4}"; }

# play WORLD SEEDS [MS]: prints `board:` lines and what fails.
play() { simulate "world $1" sim/raft_sim "$2" run_world "$1" "${3:-60000}"; }
play random 600
play departures 400
play mistakes 400
play failover 200
play sick 112
for adversary in swizzle rolling bridge misplacing flapping deaf; do
  play $adversary 25
done
play groups 6 3000
play growth 1 2000
play model 15
simulate 'partition views' unit/actors/runtime/partition/partition_views_test 300 run_cases VIEWS
simulate 'life cycles of replicas' unit/actors/core/core_test 30000 \
  run_cases REPLICAS -tc='replica life: whatever*'
simulate 'founding and joining' sim/sim_test 2000 run_cases JOIN -tc='joining*'
simulate federation sim/sim_test 200 run_cases FEDERATION -tc='federation*'
# The runner fails a suite that reports no tests.
if [ $((passed + failed)) = 0 ]; then
  if run_world "$built/sim/raft_sim" 5 random 60000; then passed=1; else failed=1; fi
fi
printf '%s passed, %s failed, 0 skipped\n' $passed $failed
[ $failed = 0 ]
