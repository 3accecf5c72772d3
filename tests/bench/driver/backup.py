"""Seconds per GB of archive for backup, verify and restore of one node, beside a plain copy
of the archive with a sync. All of them read from the page cache, as far as that holds the data."""

import os
import random
import shutil
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

from system.backup.shell import Node, Shell

from .main import parser_for, show_and_report
from .resources import MIB, Row

CONFIG_BYTES = 16 << 10


def fill(node: Node, mib: int) -> None:
    """Contents that hardly compress; the history has each a second time."""
    chance = random.Random(1)
    for number in range(mib * MIB // CONFIG_BYTES // 2):
        assert node.publish(f"group-{number}", chance.randbytes(CONFIG_BYTES // 2).hex())


def copy(source: Path, target: Path) -> None:
    with source.open("rb") as old, target.open("wb") as new:
        shutil.copyfileobj(old, new, MIB)
        new.flush()
        os.fsync(new.fileno())


def one_round(node: Node) -> tuple[int, dict[str, float]]:
    """Bytes of the archive, and seconds by work."""
    with Shell() as shell:
        works: dict[str, Callable[[], object]] = {
            "backup": lambda: shell.does("backup", "archive", "--node", node.address),
            "copy": lambda: copy(shell.folder / "archive", shell.folder / "copy"),
            "verify": lambda: shell.does("verify", "archive"),
            "restore": lambda: shell.does("restore", "archive", "--data", "new")}
        seconds = {}
        for name, work in works.items():
            began = time.monotonic()
            work()
            seconds[name] = time.monotonic() - began
        return (shell.folder / "archive").stat().st_size, seconds


def main() -> int:
    parser = parser_for("--backup", __doc__)
    parser.add_argument("--mib", type=int, default=1024,
                        help="of the archive, default 1024; TMPDIR needs five times that")
    parser.add_argument("--rounds", type=int, default=3, help="default 3; medians are shown")
    options = parser.parse_args()
    if min(options.mib, options.rounds) < 1:
        parser.error("--mib and --rounds are at least 1")
    with Shell() as shell:
        node = shell.node().start()
        fill(node, options.mib)
        rounds = [one_round(node) for _ in range(options.rounds)]
    per_gb = {name: statistics.median(seconds[name] / size * 1e9 for size, seconds in rounds)
              for name in rounds[0][1]}
    rows = [Row("archive", rounds[0][0] / MIB, "MiB")]
    rows += [Row(name, figure, "s/GB") for name, figure in per_gb.items()]
    rows += [Row(f"{name} / copy", per_gb[name] / per_gb["copy"], "x")
             for name in ("backup", "restore")]
    return show_and_report(rows, {"mib": options.mib, "rounds": options.rounds})


if __name__ == "__main__":
    sys.exit(main())
