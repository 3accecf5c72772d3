"""The nodes that the tests of this folder share."""

from collections.abc import Iterator

import pytest

from apis.memquorum import clients
from harness.support.api_nodes import Node


@pytest.fixture(scope="session", autouse=True)
def shared_nodes() -> Iterator[None]:
    """Each node starts at its first use, and must stop cleanly."""
    yield
    clients.RUNNING.close()


@pytest.fixture
def node() -> Node:
    """The shared standalone node, without accounts."""
    return clients.single()
