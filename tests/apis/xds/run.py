"""xDS with real clients: runs CHECKS of every module here.
The folder is not named xds, because the official definitions have a package of that name.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])
os.environ.setdefault("GRPC_VERBOSITY", "NONE")
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "false"

from apis.xds.nodes import SHARED  # noqa: E402
from harness.support.checks import run_modules  # noqa: E402

if __name__ == "__main__":
    with SHARED:
        sys.exit(run_modules(HERE, SHARED.shared_nodes_stop_cleanly))
