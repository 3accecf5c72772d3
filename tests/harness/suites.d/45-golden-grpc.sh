# shellcheck shell=bash
# about: replays the gRPC exchanges recorded from a real Nacos 3.1
# lane: full
# needs: release test-venv
# cpu: 0.1
# seconds: 65
# minutes: 10
# covers: protocols/apis/nacos/ tests/golden/
# asan: yes
exec "$ROOT/tools/pytest" tests/golden/test_nacos_grpc.py "$@"
