"""The sync with Kubernetes: runs CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])
os.environ.setdefault("GRPC_VERBOSITY", "NONE")
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "false"

from apis.k8s.world import WORLD  # noqa: E402
from harness.kubernetes import programs  # noqa: E402
from harness.support.checks import run_modules  # noqa: E402
from system.cluster.network import missing_for_namespaces  # noqa: E402

if __name__ == "__main__":
    if obstacle := missing_for_namespaces() or programs.missing():
        print(f"SKIP: {obstacle}\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    with WORLD:
        WORLD.enter_network()
        sys.exit(run_modules(HERE, WORLD.shared_nodes_stop_cleanly))
