"""The node of the tests that cross APIs."""

import contextlib
from collections.abc import Iterator, Mapping

from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.consul_api import ConsulPorts
from harness.support.server import CLUSTER_OFFSET, wait_until
from harness.support.stopping import stop_cleanly


@contextlib.contextmanager
def full_node(settings: Mapping[str, object]) -> Iterator[tuple[Node, ConsulPorts]]:
    """A standalone node with Consul's API, DNS and the console."""
    with contextlib.closing(ConsulPorts()) as ports:
        own = {**ports.settings, "console.port": ports.api.port + CLUSTER_OFFSET, **settings}
        with nodes(1, own, name="cross-api") as (node,):
            wait_until(ports.api.has_leader, MAX_WAIT_S, "Consul's API answers")
            yield node, ports
            stop_cleanly([node.server])
