"""Compiles the library that degrades a node's disk."""

from pathlib import Path

from clients.support import packages

SOURCE = Path(__file__).with_name("sync_faults.c")


def sync_faults() -> Path:
    def build(folder: Path) -> None:
        packages.run(["cc", "-O1", "-shared", "-fPIC", "-o", "sync_faults.so", SOURCE], folder)

    return packages.once("sync-faults", [SOURCE], build) / "sync_faults.so"
