"""The nodes that the tests of this folder share."""


import pytest

from apis.conflux import shared
from harness.support.api_nodes import Node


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
