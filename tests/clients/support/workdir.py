"""A temporary folder for the logs, caches and snapshots of SDKs."""

import contextlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness.support.server import ROOT

LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))


@contextlib.contextmanager
def workdir(name: str) -> Iterator[Path]:
    """At the end, the folder is removed and its logs are kept beside those of the servers."""
    with tempfile.TemporaryDirectory(prefix=f"sdks-{name}-", ignore_cleanup_errors=True) as made:
        folder = Path(made)
        try:
            yield folder
        finally:
            for log in folder.rglob("*.log"):
                if log.is_file() and log.stat().st_size:
                    kept = LOGS / log.relative_to(folder.parent)
                    kept.parent.mkdir(parents=True, exist_ok=True)
                    shutil.copy(log, kept)
