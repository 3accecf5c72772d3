# shellcheck shell=bash
# about: power loss under write load, 20 times
# lane: full
# needs: release
# cpu: 0.6
# seconds: 10
# minutes: 10
# covers: tests/system/robustness/ protocols/apis/nacos/
# This server keeps unsynced data in memory, so SIGKILL acts as a power loss.
MUSTERD="$(dirname "$MUSTERD")/musterd-fault"
export MUSTERD
exec python3 "$ROOT/tests/system/robustness/crash.py" --cycles 20
