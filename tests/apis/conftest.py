"""Fixtures for the tests of all APIs."""

from collections.abc import Iterator

import pytest

from harness.support.api_nodes import RUNNING


@pytest.fixture(scope="session", autouse=True)
def shared_nodes() -> Iterator[None]:
    """Each node starts at its first use, and must stop cleanly."""
    yield
    RUNNING.close()
