#!/usr/bin/env python3
"""Traces of real nodes. Arguments: names of checks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from traces import export, trees

from support.checks import run_checks

if __name__ == "__main__":
    sys.exit(run_checks([*trees.CHECKS, *export.CHECKS]))
