"""What somebody finds who searches a data directory."""

import contextlib
from pathlib import Path


def files_with(directory: Path, wanted: bytes) -> list[Path]:
    """The node may run, and remove files meanwhile."""
    found = []
    for each in directory.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            if wanted in each.read_bytes():
                found.append(each)
    return found
