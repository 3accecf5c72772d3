"""The nodes that the tests of this folder share."""


import pytest

from apis.memquorum import clients
from harness.support.api_nodes import Node


@pytest.fixture
def node() -> Node:
    """The shared standalone node, without accounts."""
    return clients.single()
