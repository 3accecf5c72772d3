# shellcheck shell=bash
# about: the console in Chromium, on a cluster of three without accounts
# lane: full
# needs: release console-venv console-tools
# cpu: 0.65
# seconds: 135
# minutes: 20
# covers: protocols/console/ tests/console/ protocols/nacos/ protocols/consul/ protocols/muster/
# covers: tools/musterctl/ tests/clients/harness/
exec "$ROOT/build/console-venv/bin/python" "$ROOT/tests/console/run.py" --open "$@"
