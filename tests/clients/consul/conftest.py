"""The cluster of the tools and applications."""

from collections.abc import Iterator

import pytest

from apis.consul.consul_cluster import three_nodes
from apis.consul.data_set import Ends, both_ends


@pytest.fixture(scope="session")
def ends() -> Iterator[Ends]:
    with three_nodes("clients", {}) as cluster, both_ends(cluster) as connected:
        yield connected
