# shellcheck shell=bash
# about: Java SDKs move across a bridge without a failed call; with --long also frameworks and more faults
# lane: full
# needs: release nacos-apps java-examples consul-server test-venv
# cpu: 0.25
# seconds: 190
# minutes: 15
# long-minutes: 150
# covers: protocols/apis/bridge/ protocols/apis/nacos/ tests/apis/bridge/support.py
# covers: tests/clients/migration/ tests/clients/apps/ tests/clients/support/ tests/system/cluster/network.py
exec "$ROOT/tools/pytest" tests/clients/migration "$@"
