"""Repeats a test, or a step of a fixture, for several SDKs."""

from collections.abc import Callable, Collection, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import pytest

# By SDK. A test calls `result()`, which raises what the step has raised for its SDK.
Outcomes = dict[str, Future[Any]]


def each_sdk(sdks: Iterable[str], long: Collection[str] = ()) -> pytest.MarkDecorator:
    """Those that are also in `long` run only with --long."""
    return pytest.mark.parametrize("sdk", [
        pytest.param(sdk, marks=[pytest.mark.long] if sdk in long else []) for sdk in sdks])


def run_for_each(sdks: Collection[str], step: Callable[[str], object]) -> Outcomes:
    """Runs the step for all at once and waits for them. One that fails does not stop the others."""
    with ThreadPoolExecutor(len(sdks)) as pool:
        return {sdk: pool.submit(step, sdk) for sdk in sdks}
