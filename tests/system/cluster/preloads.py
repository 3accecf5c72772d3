"""Compiles the libraries that tests preload into a node."""

from pathlib import Path

from clients.support import packages

SYSTEM = Path(__file__).parent.parent


def compiled(source: Path) -> Path:
    library = f"{source.stem}.so"

    def build(folder: Path) -> None:
        packages.run(["cc", "-O1", "-shared", "-fPIC", "-o", library, source], folder)

    return packages.once(source.stem.replace("_", "-"), [source], build) / library


def sync_faults() -> Path:
    return compiled(SYSTEM / "gray_failures/sync_faults.c")


def real_timers() -> Path:
    return compiled(SYSTEM / "cluster/real_timers.c")
