# shellcheck shell=bash
# about: real SDKs that are logged in at three nodes, one of which is killed
# lane: full
# needs: release nacos-sdks
# cpu: 0.8
# seconds: 50
# minutes: 20
# covers: tests/clients/run.py tests/clients/run_accounts.py tests/clients/support/ tests/clients/java/ tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/ tests/system/cluster/ protocols/apis/nacos/ protocols/transport/grpc/
exec python3 "$ROOT/tests/clients/run_accounts.py" --cluster
