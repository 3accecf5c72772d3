#!/usr/bin/env python3
"""Traces of real nodes. Arguments: names of checks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from harness.support.checks import run_checks
from system.traces import export, receivers, trees

if __name__ == "__main__":
    others = [] if receivers.WITH_JAEGER else export.CHECKS
    sys.exit(run_checks([*trees.CHECKS, *export.WITH_BACKEND, *others]))
