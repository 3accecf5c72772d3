"""Programs that read and write configs from files: runs CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from apis.conflux import shared  # noqa: E402
from harness.support.checks import run_modules  # noqa: E402

if __name__ == "__main__":
    with shared.RUNNING:
        sys.exit(run_modules(HERE, shared.RUNNING.shared_nodes_stop_cleanly))
