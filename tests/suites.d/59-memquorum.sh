# about: MemQuorum's door: its quick start by curl, gRPC, streams, registration and permissions
# lane: full
# needs: release test-packages
# minutes: 10
# asan: yes
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with memquorum-venv "$ROOT/tests/memquorum/requirements.txt")" \
  "$ROOT/tests/memquorum/run.py"
