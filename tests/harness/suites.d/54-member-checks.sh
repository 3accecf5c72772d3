# shellcheck shell=bash
# about: clones, weaker security settings, replaced disks and what the status says of members
# lane: full
# needs: release
# cpu: 0.3
# seconds: 80
# minutes: 15
# asan: long
# tsan: yes
# covers: tests/system/cluster/ tools/musterctl/ protocols/apis/admin/ protocols/apis/nacos/
exec python3 "$ROOT/tests/system/cluster/member_checks.py"
