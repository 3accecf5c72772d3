"""Options and fixtures of the system tests. A test that needs root is skipped without it."""

import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.volume import missing_for_volumes
from system.cluster.network import enter_own_network, missing_for_namespaces


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--nodes", type=int, help="the size of a scenario's cluster")
    parser.addoption("--count", type=int, help="how many kills, restarts or operator steps")
    parser.addoption("--steps", metavar="STEP:SITE,...", help="the simulated operator's steps")
    parser.addoption("--from", dest="first_release", help="the release that the operator upgrades")


@pytest.fixture
def folder() -> Iterator[Path]:
    """Unlike `tmp_path`, it is removed at once, with the data that nodes have left there."""
    with tempfile.TemporaryDirectory(prefix="muster-test-") as name:
        yield Path(name)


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
