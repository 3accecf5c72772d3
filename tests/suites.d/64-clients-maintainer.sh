# about: each method of Java's nacos-maintainer-client, on one node and on three
# lane: full
# needs: release test-packages
# minutes: 12
exec python3 "$ROOT/tests/clients/maintainer/run.py"
