# shellcheck shell=bash
# about: Nacos' cluster operations, and locks through the failure of a leader
# lane: full
# needs: release
# cpu: 0.2
# seconds: 10
# minutes: 10
# covers: protocols/apis/nacos/ tests/apis/nacos/core.py protocols/apis/admin/ tests/clients/harness/
# covers: tests/system/cluster/
# asan: long
# tsan: yes
exec python3 "$ROOT/tests/apis/nacos/core.py" "$@"
