"""The nodes that the tests of this folder share."""

from collections.abc import Iterator

import pytest

from apis.conflux import shared


@pytest.fixture(scope="session", autouse=True)
def shared_nodes() -> Iterator[None]:
    """Each node starts at its first use, and must stop cleanly."""
    yield
    shared.RUNNING.close()
