"""Fixtures for the tests that run containers, or that have a fixture `kubernetes`."""

import contextlib
from collections.abc import Iterator

import pytest

from deploy.container import engine
from deploy.helm.cluster import Kubernetes
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.pod import Node


@pytest.fixture(scope="session")
def container_engine(clean_up_on_sigterm: None) -> Iterator[None]:
    """Moves pytest into private network and mount namespaces, in which podman runs."""
    with contextlib.ExitStack() as stack:
        if obstacle := engine.start(stack):
            pytest.skip(obstacle)
        yield


@pytest.fixture
def control(kubernetes: Kubernetes) -> ControlPlane:
    return kubernetes[0]


@pytest.fixture
def node(kubernetes: Kubernetes) -> Node:
    """The Kubernetes node that runs the pods."""
    return kubernetes[1]
