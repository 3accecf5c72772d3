"""Counts checks that run side by side, because they mostly wait."""

import concurrent.futures
import functools
import sys
import threading
import time
import traceback
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from clients.support.adapter import SdkError
from harness.support.checks import SkipError
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import wait_until

Check = Callable[..., None]


def same(got: object, expected: object) -> None:
    assert got == expected, f"expected {expected!r:.400}, got {got!r:.600}"


def becomes(read: Callable[[], Any], expected: object, within_s: float = MAX_WAIT_S) -> None:
    """Until then `read` may fail, too."""
    got: object = None

    def is_there() -> bool:
        nonlocal got
        try:
            got = read()
        except (AssertionError, OSError, LookupError, SdkError) as problem:
            got = problem
        return got == expected

    wait_until(is_there, within_s, lambda: f"expected {expected!r:.400}, got {got!r:.600}", 0.1)


def at_once(works: Sequence[Callable[[], Any]]) -> list[Any]:
    with concurrent.futures.ThreadPoolExecutor(max(1, len(works))) as pool:
        return list(pool.map(lambda work: work(), works))


class Tally:
    """Runs the checks that the command line names, by function or by module, or all."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._passed = self._failed = self._skipped = 0

    @staticmethod
    def chosen(checks: Sequence[Check]) -> list[Check]:
        names = set(sys.argv[1:])
        return [check for check in checks
                if not names or names & {check.__name__, check.__module__.rpartition(".")[2]}]

    def _attempt(self, name: str, work: Callable[[], object]) -> bool:
        try:
            work()
        except SkipError as reason:
            self.skip(name, str(reason))
            return False
        except Exception as problem:  # an answer of another shape raises anything
            lines = [f"{Path(frame.filename).name}:{frame.lineno}"
                     for frame in traceback.extract_tb(problem.__traceback__)
                     if "/consul/" in frame.filename]
            with self._lock:
                self._failed += 1
                print(f"FAIL: {name} ({' '.join(lines)}): {type(problem).__name__}: {problem}",
                      flush=True)
            return False
        return True

    def count(self, name: str, work: Callable[[], object]) -> None:
        began = time.monotonic()
        if self._attempt(name, work):
            with self._lock:
                self._passed += 1
                print(f"ok: {name} ({time.monotonic() - began:.0f} s)", flush=True)

    def skip(self, name: str, why: str) -> None:
        with self._lock:
            self._skipped += 1
            print(f"SKIP: {name}: {why}", flush=True)

    def in_turn(self, checks: Sequence[Check], *arguments: object) -> None:
        for check in self.chosen(checks):
            self.count(check.__name__, functools.partial(check, *arguments))

    def together(self, checks: Sequence[Check], *arguments: object) -> None:
        at_once([functools.partial(self.in_turn, [check], *arguments) for check in checks])

    def play(self, stages: Sequence[Callable[["Tally"], None]]) -> int:
        """A stage starts servers and runs checks on them. Returns the exit code."""
        at_once([functools.partial(self._attempt, stage.__name__, functools.partial(stage, self))
                 for stage in stages])
        print(f"{self._passed} passed, {self._failed} failed, {self._skipped} skipped")
        return 1 if self._failed or not self._passed else 0
