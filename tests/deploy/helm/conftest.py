"""Fixtures for the tests of the Helm chart."""

from collections.abc import Iterator

import pytest

from deploy.helm.cluster import Kubernetes, running
from deploy.helm.manifests import install_service_monitor_kind


@pytest.fixture(scope="session", autouse=True)
def kubernetes() -> Iterator[Kubernetes]:
    with running() as (control, node):
        install_service_monitor_kind(control)
        yield control, node
