"""Fixtures for tests that need root. Each skips its test on a machine that cannot run it."""

import os

import pytest

from harness.support.volume import missing_for_volumes
from system.cluster.network import enter_own_network, missing_for_namespaces


@pytest.fixture(scope="session")
def own_network() -> None:
    """Moves pytest to an empty network for the rest of the session."""
    if os.geteuid() != 0:
        pytest.skip("members have fixed addresses, and a network of its own needs root")
    enter_own_network()


@pytest.fixture(scope="session")
def network_namespaces(request: pytest.FixtureRequest) -> None:
    """Lets a test give each node a network namespace."""
    if reason := missing_for_namespaces():
        pytest.skip(reason)
    request.getfixturevalue("own_network")


@pytest.fixture(scope="session")
def mount_namespaces() -> None:
    if reason := missing_for_volumes():
        pytest.skip(reason)
