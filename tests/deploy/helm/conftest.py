"""Fixtures for the tests of the Helm chart."""

from collections.abc import Iterator

import pytest

from deploy.helm.cluster import Kubernetes, running
from deploy.helm.manifests import install_service_monitor_kind
from harness.kubernetes.control_plane import ControlPlane
from harness.kubernetes.pod import Node


@pytest.fixture(scope="session", autouse=True)
def kubernetes() -> Iterator[Kubernetes]:
    with running() as (control, node):
        install_service_monitor_kind(control)
        yield control, node


@pytest.fixture
def control(kubernetes: Kubernetes) -> ControlPlane:
    return kubernetes[0]


@pytest.fixture
def node(kubernetes: Kubernetes) -> Node:
    """The Kubernetes node that runs the pods."""
    return kubernetes[1]
