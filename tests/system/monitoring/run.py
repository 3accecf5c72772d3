"""What operators see of a node. Arguments: names of checks; default all."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from harness.support.checks import run_checks
from harness.support.volume import missing_for_volumes
from system.monitoring import certificates, health, logs, metrics, readiness, scraping

if __name__ == "__main__":
    checks = [*metrics.CHECKS, *scraping.CHECKS, *health.CHECKS, *readiness.CHECKS, *logs.CHECKS,
              *certificates.CHECKS]
    if why := missing_for_volumes():
        print(f"SKIP: the full disk and the journal: {why}")
    else:
        checks += [health.full_disk_is_not_ready, logs.journal_gets_priorities]
    sys.exit(run_checks(checks, skipped=2 if why else 0))
