"""Conflux' API: runs the list CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all
    run.py --basics                 those of BASICS, which need no cluster and no musterctl
    run.py --rest                   all others
"""

import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
# In place of this folder, whose modules would hide those of the same name elsewhere.
sys.path[0] = str(HERE.parents[1])

from apis.conflux import shared
from harness.support.checks import run_modules

BASICS = {"configs", "grpc_calls", "matrix", "queries", "releases"}

if __name__ == "__main__":
    if sys.argv[1:] == ["--basics"]:
        sys.argv[1:] = sorted(BASICS)
    elif sys.argv[1:] == ["--rest"]:
        sys.argv[1:] = sorted({file.stem for file in HERE.glob("*.py")} - BASICS - {"run"})
    with shared.RUNNING:
        sys.exit(run_modules(HERE, shared.RUNNING.shared_nodes_stop_cleanly))
