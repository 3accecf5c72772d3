"""Fixtures for the tests of xDS."""

import os
from collections.abc import Iterator

import pytest

from apis.xds.nodes import Node, nodes

# gRPC reads these when a test module imports it.
os.environ.setdefault("GRPC_VERBOSITY", "NONE")
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "false"


@pytest.fixture(scope="session")
def node() -> Iterator[Node]:
    """The tests share it, so each uses its own service names. It must stop cleanly."""
    with nodes(1, {}) as (shared,):
        yield shared
