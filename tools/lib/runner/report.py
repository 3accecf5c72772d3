"""The end of a run: the board, the times, the compiler cache, the failures and the sum."""

import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from .jobs import Result, counts_line
from .launch import Context
from .progress import clock
from .results import board_file

BOARD = Path(__file__).parents[1] / "board.py"
FAILURES_SHOWN = 20


def print_board(results: Sequence[Result], context: Context, command: str) -> bool:
    """Returns whether the board could be made. A run of one suite has none."""
    suites = [result.job for result in results if not result.job.is_step]
    if len(suites) < 2:
        return True
    files = [file for job in suites if (file := board_file(job, context)).exists()]
    return subprocess.run([sys.executable, BOARD, context.root / "build/board.json", command,
                           *files], check=False).returncode == 0


def print_times(results: Sequence[Result], context: Context, wall: float, cores: float) -> None:
    ordered = sorted(results, key=lambda result: result.start)
    cpu = sum(result.cpu for result in results)
    width = max((len(result.job.name) for result in results), default=0)
    print("Time by suite and step (build/test-times.json)")
    print(f"  {'':{width}}  start  wall s   CPU s  cores  declared")
    for each in ordered:
        print(f"  {each.job.name:{width}} {clock(each.start):>6} {each.wall:7.1f} {each.cpu:7.1f} "
              f"{each.cpu / max(each.wall, 0.01):6.2f} {each.job.cpu:9.2f}"
              + ("  background" if each.job.background else ""))
    print(f"  The run took {clock(wall)} and {clock(cpu)} of CPU time on {cores:g} cores.")
    jobs = [{"name": each.job.name, "start": round(each.start, 1), "wall": round(each.wall, 1),
             "cpu": round(each.cpu, 1), "declared_cpu": each.job.cpu,
             "declared_seconds": each.job.seconds, "background": each.job.background,
             "failed": each.failed} for each in ordered]
    times = {"wall": round(wall, 1), "cpu": round(cpu, 1), "cores": cores, "jobs": jobs}
    (context.root / "build/test-times.json").write_text(json.dumps(times, indent=1) + "\n")


def compiler_cache_line(statistics: str) -> str:
    """Summarizes ccache's statistics log, which has one line for each counter that it raised."""
    lines = statistics.splitlines()
    hits = lines.count("direct_cache_hit") + lines.count("preprocessed_cache_hit")
    total = hits + lines.count("cache_miss")
    if not total:
        return "Compiler cache: not used in this run."
    return f"Compiler cache: {hits} hits in {total} compilations ({100 * hits // total}%)."


def print_sum(results: Sequence[Result]) -> bool:
    """Returns whether the run passed."""
    passed = sum(result.passed for result in results)
    failed = sum(result.failed for result in results)
    skipped = sum(result.skipped for result in results)
    if failed:
        print("What failed:")
    for result in results:
        if result.failed:
            for failure in result.failures[:FAILURES_SHOWN] or [f"see {result.job.name}.log"]:
                print(f"  {result.job.name}: {failure}")
    skips_fail = skipped > 0 and os.environ.get("CI") == "true"
    if skips_fail:
        print("CI=true: a skipped test counts as a failure.")
    print(counts_line(passed, failed, skipped))
    return not failed and not skips_fail
