"""Apollo's API: runs the list CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
# In place of this folder, whose modules would hide those of the same name elsewhere.
sys.path[0] = str(HERE.parents[1])

from apis.apollo import shared
from harness.support.checks import run_modules

if __name__ == "__main__":
    with shared.RUNNING:
        sys.exit(run_modules(HERE, shared.RUNNING.shared_nodes_stop_cleanly))
