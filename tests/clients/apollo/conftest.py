"""Apollo's own clients against one node and against three, both at the same time."""

import contextlib
from collections.abc import Iterator

import pytest

from apis.apollo.shared import SETTINGS
from clients.apollo.programs import Programs
from clients.apollo.readers import Readers
from harness.support import api_nodes
from harness.support.api_nodes import Node


@pytest.fixture(scope="session", params=[
    pytest.param(3, id="three-nodes", marks=pytest.mark.process("Apollo cluster")),
    pytest.param(1, id="one-node")])
def nodes(request: pytest.FixtureRequest) -> Iterator[list[Node]]:
    with api_nodes.nodes(request.param, SETTINGS, name="apollo") as started:
        yield started


@pytest.fixture(scope="session")
def programs(nodes: list[Node]) -> Iterator[Programs]:
    """They end before the nodes do."""
    with contextlib.ExitStack() as stack:
        yield Programs(stack)


@pytest.fixture(scope="session")
def readers(nodes: list[Node], programs: Programs) -> Readers:
    return Readers(nodes, programs)
