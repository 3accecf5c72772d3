# about: Nacos' operations on the cluster, and locks through a leader's death
# lane: full
# needs: release
# minutes: 5
# asan: yes
exec python3 "$ROOT/tests/nacos/core.py"
