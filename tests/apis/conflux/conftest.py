"""The nodes that the tests of this folder share."""

from collections.abc import Iterator

import pytest

from apis.conflux import shared
from harness.support.api_nodes import Node


@pytest.fixture(scope="session", autouse=True)
def shared_nodes() -> Iterator[None]:
    """Each node starts at its first use, and must stop cleanly."""
    yield
    shared.RUNNING.close()


@pytest.fixture
def node() -> Node:
    """The shared standalone node, without accounts."""
    return shared.single()


@pytest.fixture
def three() -> list[Node]:
    """The shared cluster, without accounts."""
    return shared.cluster()


@pytest.fixture
def config(node: Node) -> shared.Config:
    """A config in a new tenant."""
    return shared.create(node)
