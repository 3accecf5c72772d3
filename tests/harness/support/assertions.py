"""Assertions that show both values, and concurrent calls within one test."""

import concurrent.futures
import contextlib
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from clients.support.adapter import SdkError
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import wait_until

TRANSIENT = (AssertionError, OSError, LookupError, SdkError)


def same(got: object, expected: object) -> None:
    assert got == expected, f"expected {expected!r:.400}, got {got!r:.600}"


def becomes(read: Callable[[], Any], expected: object, within_s: float = MAX_WAIT_S,
            ignoring: tuple[type[Exception], ...] = TRANSIENT, pause_s: float = 0.1) -> None:
    """Until then `read` may raise the errors in `ignoring`."""
    got: object = None

    def is_there() -> bool:
        nonlocal got
        try:
            got = read()
        except ignoring as problem:
            got = problem
        return got == expected

    wait_until(is_there, within_s, lambda: f"expected {expected!r:.400}, got {got!r:.600}",
               pause_s)


def wait_equal(read: Callable[[], Any], expected: object) -> None:
    """Every error of `read` fails the test."""
    becomes(read, expected, ignoring=(), pause_s=0.02)


def at_once(works: Sequence[Callable[[], Any]]) -> list[Any]:
    return in_parallel(lambda work: work(), works, max(1, len(works)))


def in_parallel(work: Callable[[Any], Any], items: Iterable[Any], threads: int) -> list[Any]:
    with concurrent.futures.ThreadPoolExecutor(threads) as pool:
        return list(pool.map(work, items))


@contextlib.contextmanager
def in_background(*works: Callable[[threading.Event], None]) -> Iterator[None]:
    """Each work gets an event that is set at the end of the block. Its error fails the test."""
    done = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(works)) as pool:
        running = [pool.submit(work, done) for work in works]
        try:
            yield
        finally:
            done.set()
    for each in running:
        each.result()
