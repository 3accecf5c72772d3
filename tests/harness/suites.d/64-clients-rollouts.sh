# shellcheck shell=bash
# about: staged rollouts with real clients of Nacos, Apollo and Conflux, and a real Prometheus
# lane: full
# needs: release java-examples nacos-sdks apollo-clients prometheus test-venv
# cpu: 0.4
# seconds: 45
# minutes: 20
# long-minutes: 60
# covers: tests/clients/rollouts/ tests/clients/support/ tests/clients/java/ tests/clients/java_old/
# covers: tests/clients/go/ tests/clients/python_grpc/ tests/clients/python_http/ tests/clients/node/
# covers: tests/clients/apollo/ tests/clients/config/programs.py tests/clients/migration/link.py
# covers: tests/apis/apollo/shared.py tests/apis/changes/support.py tests/system/monitoring/
# covers: protocols/apis/changes/ protocols/apis/nacos/ protocols/apis/apollo/ protocols/apis/conflux/
# covers: tools/client/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/clients/rollouts "$@"
