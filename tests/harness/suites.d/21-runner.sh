# about: the test runner itself: heads, scheduling, --changed, failures and isolation
# check: yes
# needs: test-venv
# cpu: 0.55
# seconds: 15
# minutes: 10
# covers: tests/harness/runner/ tools/lib/runner/
exec "$ROOT/tools/pytest" tests/harness/runner "$@"
