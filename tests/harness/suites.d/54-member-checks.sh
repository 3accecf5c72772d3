# shellcheck shell=bash
# about: clones, weaker security settings, replaced disks and what the status says of members
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 80
# minutes: 15
# asan: long
# tsan: yes
# covers: tests/system/cluster/ tools/musterctl/ protocols/apis/admin/ protocols/apis/nacos/
exec "$ROOT/tools/pytest" tests/system/cluster/test_member_checks.py "$@"
