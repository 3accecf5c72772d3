"""Fixtures of the strict mode tests."""

from collections.abc import Iterator

import pytest

from system.strict.fixtures import RUNNING


@pytest.fixture(scope="session", autouse=True)
def shared_nodes() -> Iterator[None]:
    """Nodes start on first use, and must stop cleanly after the last test."""
    yield
    RUNNING.close()
