# shellcheck shell=bash
# about: a cluster of each released server is upgraded node by node, under load
# lane: long
# needs: release released-servers
# cpu: 0.5
# seconds: 120
# minutes: 20
# covers: tests/system/upgrade/ tests/system/cluster/ protocols/apis/nacos/
set -euo pipefail
scenarios=$(python3 "$ROOT/tests/system/cluster/run.py" --list | grep -o '^rolling-upgrade-[0-9a-f]*')
exec python3 "$ROOT/tests/system/cluster/run.py" --only "${scenarios//$'\n'/,}"
