"""Fixtures for all Python tests. A folder's own conftest.py adds those of its product."""

import contextlib
import random
import signal
from collections.abc import Iterator

import pytest

from harness.support.cluster import Cluster
from harness.support.server import Server


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--seed", type=int, help="the seed of a randomized test")
    parser.addoption("--minutes", type=float, help="how long a scenario lasts; 0: its short form")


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


@pytest.fixture
def seed(pytestconfig: pytest.Config) -> int:
    given = pytestconfig.option.seed
    chosen = random.randrange(1 << 32) if given is None else given
    print(f"running with --seed {chosen}", flush=True)
    return chosen


@pytest.fixture(scope="session")
def clean_up_on_sigterm() -> None:
    """pytest tears fixtures down after an interrupt, so a timeout leaves nothing behind."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
