# shellcheck shell=bash
# about: encryption at rest: switching it on, new keys under load, snapshots, restore
# lane: full
# needs: release test-venv
# cpu: 0.6
# seconds: 10
# minutes: 15
# covers: tests/apis/nacos/test_cipher.py tests/system/backup/shell.py tests/clients/support/accounts.py tests/system/cluster/network.py tests/system/upgrade/contents.py protocols/apis/nacos/ protocols/apis/consul/ protocols/apis/admin/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/apis/nacos/test_cipher.py "$@"
