"""run.py [CHECK…]: the checks with real databases, which tests/harness/suites.d unpacks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from harness.support.checks import run_checks
from system.database import apollo_migrate, migrate, mirror, mysql_mirror, probes, safety, sources

if __name__ == "__main__":
    sys.exit(run_checks([*mirror.CHECKS, *migrate.CHECKS, *apollo_migrate.CHECKS,
                         *mysql_mirror.CHECKS, *safety.CHECKS, *probes.CHECKS, *sources.CHECKS]))
