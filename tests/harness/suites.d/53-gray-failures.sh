# shellcheck shell=bash
# about: sick nodes, disks and links of real clusters, judged by SDKs, Consul clients and DNS
# lane: full
# needs: release nacos-sdks preloads test-venv
# cpu: 0.4
# seconds: 60
# minutes: 20
# long-minutes: 300
# covers: tests/system/gray_failures/ tests/system/cluster/ tests/clients/support/ tests/clients/java/ tests/clients/go/
# covers: tools/history/ protocols/
exec "$ROOT/tools/pytest" tests/system/gray_failures "$@"
