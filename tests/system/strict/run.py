"""Strict mode, the exposure report and the startup warnings: runs CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
"""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from harness.support.checks import run_modules
from system.strict import fixtures

if __name__ == "__main__":
    with fixtures.RUNNING:
        sys.exit(run_modules(HERE, fixtures.RUNNING.shared_nodes_stop_cleanly))
