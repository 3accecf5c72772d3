"""Tests with the same `process` mark share a cluster."""

from collections.abc import Iterator

import pytest

from apis.consul import real
from apis.consul.consul_cluster import ConsulCluster, three_nodes
from apis.consul.data_set import Ends, both_ends


@pytest.fixture(scope="session")
def cluster() -> Iterator[ConsulCluster]:
    with three_nodes("shared", {"consul.namespaces": "dev, stage,unused"}) as running:
        yield running


@pytest.fixture(scope="session")
def ends(cluster: ConsulCluster) -> Iterator[Ends]:
    with both_ends(cluster) as connected:
        yield connected


@pytest.fixture(scope="session")
def program() -> real.Program:
    return real.find() or pytest.skip(
        "there is no real Consul: set CONSUL, or put consul or micromamba on the PATH")
