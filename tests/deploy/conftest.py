"""Fixtures for the tests that run containers."""

import contextlib
import signal
from collections.abc import Iterator

import pytest

from deploy.container import engine


@pytest.fixture(scope="session")
def container_engine() -> Iterator[None]:
    """Moves pytest into private network and mount namespaces, in which podman runs."""
    # pytest tears fixtures down after an interrupt, so a timeout leaves no control group behind.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with contextlib.ExitStack() as stack:
        if obstacle := engine.start(stack):
            pytest.skip(obstacle)
        yield
