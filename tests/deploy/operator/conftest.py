"""Fixtures for the tests of the operator."""

from collections.abc import Iterator

import pytest

from deploy.helm.cluster import Kubernetes, running


@pytest.fixture(scope="session", autouse=True)
def kubernetes() -> Iterator[Kubernetes]:
    with running("deployment", "replicaset", "cronjob") as cluster:
        yield cluster
