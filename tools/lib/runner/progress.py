"""Prints each finished job, and what is running."""

import os
from collections.abc import Sequence
from typing import TextIO

from .jobs import Result, counts_line

STATUS_SECONDS = 55
CLEAR_LINE = "\r\033[K"


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Progress:
    def __init__(self, out: TextIO, names: Sequence[str]) -> None:
        self._out = out
        self._live = out.isatty() and os.environ.get("TERM") != "dumb"
        self._width = max(map(len, names), default=0)
        self._total = len(names)
        self._done = 0
        self._last_status = 0.0

    def finished(self, result: Result) -> None:
        self._done += 1
        if result.job.is_step:
            outcome = "failed" if result.failed else "done"
        else:
            outcome = counts_line(result.passed, result.failed, result.skipped)
        self.clear()
        self._write(f"{result.job.name:{self._width}} {outcome} ({result.wall:.0f} s)\n"
                    + "".join(f"  {note}\n" for note in result.notes) + result.details)

    def status(self, now: float, running: Sequence[str]) -> None:
        line = f"[{self._done}/{self._total} done, {clock(now)}] running: {' '.join(running)}"
        if self._live:
            columns = os.get_terminal_size(self._out.fileno()).columns or 80
            self._write(CLEAR_LINE + line[:columns - 1])
        elif now - self._last_status >= STATUS_SECONDS:
            self._last_status = now
            self._write(line + "\n")

    def clear(self) -> None:
        if self._live:
            self._write(CLEAR_LINE)

    def _write(self, text: str) -> None:
        self._out.write(text)
        self._out.flush()
