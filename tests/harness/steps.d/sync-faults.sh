# shellcheck shell=bash
# about: a library that makes a node's syncs slow, hang or fail
# cpu: 0.5
# seconds: 1
# covers: tests/system/gray_failures/sync_faults.c tests/system/gray_failures/install.py
exec python3 "$ROOT/tests/clients/install.py" sync-faults
