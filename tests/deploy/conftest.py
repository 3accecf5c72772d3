"""Fixtures for the tests that run containers."""

import contextlib
from collections.abc import Iterator

import pytest

from deploy.container import engine


@pytest.fixture(scope="session")
def container_engine(clean_up_on_sigterm: None) -> Iterator[None]:
    """Moves pytest into private network and mount namespaces, in which podman runs."""
    with contextlib.ExitStack() as stack:
        if obstacle := engine.start(stack):
            pytest.skip(obstacle)
        yield
