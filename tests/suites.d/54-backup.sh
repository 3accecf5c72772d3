# about: archives of a cluster under load, restored into a new one; damaged ones; rights
# lane: full
# needs: release
# minutes: 15
exec python3 "$ROOT/tests/backup/run.py"
