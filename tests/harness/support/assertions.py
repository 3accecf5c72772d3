"""Assertions that show both values, and concurrent calls within one test."""

import concurrent.futures
from collections.abc import Callable, Sequence
from typing import Any

from clients.support.adapter import SdkError
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import wait_until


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
