"""Fixtures for the tests of the sync with Kubernetes."""

import os
from collections.abc import Iterator

import pytest

from apis.k8s.world import World
from harness.kubernetes import programs
from system.cluster.network import missing_for_namespaces

os.environ["NO_PROXY"] = "*"
# gRPC reads these when a test module imports it.
os.environ.setdefault("GRPC_VERBOSITY", "NONE")
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "false"


@pytest.fixture(scope="session", autouse=True)
def world() -> Iterator[World]:
    """Moves pytest into a private network. The nodes start on first use, and must stop cleanly."""
    if obstacle := missing_for_namespaces() or programs.missing():
        pytest.skip(obstacle)
    with World() as shared:
        shared.enter_network()
        yield shared
