"""Fixtures for all Python tests. A folder's own conftest.py adds those of its product."""

import contextlib
from collections.abc import Iterator

import pytest

from harness.support.cluster import Cluster
from harness.support.server import Server


@pytest.fixture
def settings(request: pytest.FixtureRequest) -> dict[str, object]:
    """The settings of `node` and `cluster`, from `@pytest.mark.settings({...})`."""
    marker = request.node.get_closest_marker("settings")
    return marker.args[0] if marker else {}


@pytest.fixture
def node(settings: dict[str, object]) -> Iterator[Server]:
    """A standalone node that is ready."""
    with Server(settings=settings) as server:
        yield server


@pytest.fixture
def cluster(settings: dict[str, object]) -> Iterator[Cluster]:
    """Three nodes that are ready."""
    with Cluster.on_loopback(3, settings=settings) as running:
        yield running


@pytest.fixture
def stack() -> Iterator[contextlib.ExitStack]:
    """Closes what the test has entered."""
    with contextlib.ExitStack() as entered:
        yield entered
