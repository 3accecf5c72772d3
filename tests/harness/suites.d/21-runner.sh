# about: the test runner itself: heads, scheduling, --changed, failures and isolation
# check: yes
# lane: fast
# cpu: 0.55
# seconds: 15
# minutes: 10
# covers: tests/harness/runner/ tools/lib/runner/
exec python3 "$ROOT/tests/harness/runner/run.py"
