"""The nodes that the tests of this folder share."""


import pytest

from apis.apollo import shared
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
def portal(node: Node) -> shared.Portal:
    return shared.Portal(node)


@pytest.fixture
def app(portal: shared.Portal) -> str:
    return portal.new_app()
