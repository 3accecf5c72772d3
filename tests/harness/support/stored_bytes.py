"""Reads the data directory of a running node, which removes files and folders at any time."""

import contextlib
import os
from pathlib import Path


def files_in(directory: Path) -> list[Path]:
    """Unlike Path.rglob, os.walk skips a folder that is removed while it is listed."""
    assert directory.is_dir(), f"{directory} is not a directory"
    return [Path(folder, name) for folder, _, names in os.walk(directory) for name in names]


def files_with(directory: Path, wanted: bytes) -> list[Path]:
    found = []
    for each in files_in(directory):
        with contextlib.suppress(FileNotFoundError):
            if wanted in each.read_bytes():
                found.append(each)
    return found


def total_size(directory: Path) -> int:
    total = 0
    for each in files_in(directory):
        with contextlib.suppress(FileNotFoundError):
            total += each.stat().st_size
    return total
