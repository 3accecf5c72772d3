#!/usr/bin/env python3
"""musterctl backup, verify and restore, with real nodes. Arguments: names of checks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from harness.support.checks import run_checks
from system.backup import archives, combined, five_nodes, routes, survivors, suspension, versions

if __name__ == "__main__":
    sys.exit(run_checks([*archives.CHECKS, *routes.CHECKS, *five_nodes.CHECKS,
                         *survivors.CHECKS, *combined.CHECKS, *suspension.CHECKS,
                         *versions.CHECKS]))
