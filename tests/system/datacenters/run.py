"""Zones and linked datacenters: runs CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from harness.support.checks import run_modules  # noqa: E402
from system.cluster.network import enter_own_network, missing_for_namespaces  # noqa: E402

if __name__ == "__main__":
    if obstacle := missing_for_namespaces():
        print(f"SKIP: {obstacle}\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    enter_own_network()
    sys.exit(run_modules(HERE))
