#!/usr/bin/env python3
"""MemQuorum's API, asked by curl and by a generated gRPC client.

    run.py [CHECK]...               the checks on one node
    run.py --cluster [CHECK]...     the checks on clusters
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from apis.memquorum import clients, cluster, permissions, streams, values  # noqa: E402
from harness.support.checks import run_checks  # noqa: E402

if __name__ == "__main__":
    checks = [*values.CHECKS, *streams.CHECKS, *permissions.CHECKS,
              clients.RUNNING.shared_nodes_stop_cleanly]
    if "--cluster" in sys.argv:
        sys.argv.remove("--cluster")
        checks = [*cluster.CHECKS]
    with clients.RUNNING:
        CODE = run_checks(checks)
    sys.exit(CODE)
