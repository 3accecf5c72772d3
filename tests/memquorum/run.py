#!/usr/bin/env python3
"""MemQuorum's door, asked by curl and by a generated gRPC client. Arguments: names of checks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from memquorum import clients, cluster, permissions, streams, values  # noqa: E402
from support.checks import run_checks  # noqa: E402

if __name__ == "__main__":
    with clients.RUNNING:
        CODE = run_checks([*values.CHECKS, *streams.CHECKS, *permissions.CHECKS, *cluster.CHECKS])
    sys.exit(CODE)
