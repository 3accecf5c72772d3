"""What the admission chain gives every API: runs CHECKS of every module here.

    run.py [MODULE or CHECK]...     those that are named, or all

The requests come from `musterd --list-permissions`, so a new product, route or gRPC method is
checked without a change here. A new property is a new module with a list CHECKS that
goes through `endpoints.all_endpoints()`.
"""

import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from harness.support.checks import run_modules

if __name__ == "__main__":
    # The same server with one more product, which has no code of its own for these checks.
    server = Path(os.environ.get("MUSTERD") or HERE.parents[2] / "build/release/musterd")
    os.environ["MUSTERD"] = str(server.with_name("musterd-sample"))
    sys.exit(run_modules(HERE))
