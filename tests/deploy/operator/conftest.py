"""Fixtures for the tests of the operator."""

from collections.abc import Iterator

import pytest

from deploy.helm.cluster import Kubernetes, running
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.pod import Node


@pytest.fixture(scope="session", autouse=True)
def kubernetes() -> Iterator[Kubernetes]:
    with running("deployment", "replicaset", "cronjob") as cluster:
        yield cluster


@pytest.fixture
def control(kubernetes: Kubernetes) -> ControlPlane:
    return kubernetes[0]


@pytest.fixture
def node(kubernetes: Kubernetes) -> Node:
    """The Kubernetes node that runs the pods."""
    return kubernetes[1]
