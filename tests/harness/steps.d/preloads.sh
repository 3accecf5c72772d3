# shellcheck shell=bash
# about: libraries that degrade a node's disk, and keep its timers working under libfaketime
# cpu: 0.5
# seconds: 1
# covers: tests/system/gray_failures/sync_faults.c tests/system/cluster/real_timers.c tests/system/cluster/preloads.py
exec python3 "$ROOT/tests/clients/install.py" preloads
