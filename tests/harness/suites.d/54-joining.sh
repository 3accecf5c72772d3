# shellcheck shell=bash
# about: nodes that found, join and leave a cluster by themselves, with tokens and certificates
# lane: full
# needs: release test-venv
# cpu: 0.3
# seconds: 90
# minutes: 15
# asan: long
# tsan: yes
# covers: tests/system/cluster/joining.py tests/system/cluster/growing.py tools/musterctl/ protocols/apis/nacos/
# covers: tests/system/cluster/test_joining.py tests/system/cluster/states.py tests/system/cluster/conftest.py
exec "$ROOT/tools/pytest" tests/system/cluster/test_joining.py "$@"
