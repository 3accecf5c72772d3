"""Three nodes, and application hosts with an agent each, all in their own network namespaces."""

import contextlib
import os
import types
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.unknown_fields import UnknownFieldSet

from apis.consul.agent.agents import MUSTERCTL, Agent
from harness.support.cluster import Cluster
from harness.support.commands import run
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.http_client import fetch
from harness.support.server import Server
from system.cluster.network import SUBNET, Namespaces

NODES = 3
HTTP_PORT, DNS_PORT, XDS_PORT = 8500, 8600, 15010
ADS = "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources"
LOCALHOST = Api(HTTP_PORT)
SETTINGS = ("--consul.enabled=true", "--agents.enabled=true", "--xds.enabled=true",
            "--consul.check-networks=127.0.0.0/8", "--storage.partitions=1")
# The ports are Consul's defaults.
AGENT_FILE = """
node_name = "%s"
data_dir = "%s"
retry_join = ["%s"]
service { name = "web", port = 80 }
"""


class Host(Agent):
    """A machine and its agent. `api`, `dig` and new processes need a block of `inside`."""

    def __init__(self, name: str, network: Namespaces, place: int) -> None:
        address, _, self._enter = network.places[place]
        super().__init__(name, [network.places[0][0]], address=address)
        self.place, self.api, self.dns_port = place, LOCALHOST, DNS_PORT
        self.write("consul.hcl", AGENT_FILE % (name, self.data, self.servers[0]))

    def command(self) -> list[str]:
        return [*self._enter, str(MUSTERCTL), "agent", f"-config-dir={self.config}"]

    @contextlib.contextmanager
    def inside(self) -> Iterator[None]:
        """Moves the calling thread to this host's network."""
        _, _, keeper, _ = self._enter
        with (Path("/proc/thread-self/ns/net").open("rb") as outer,
              Path(f"/proc/{keeper}/ns/net").open("rb") as inner):
            os.setns(inner, os.CLONE_NEWNET)
            try:
                yield
            finally:
                os.setns(outer, os.CLONE_NEWNET)

    def member(self) -> int:
        """The place of the node that the agent uses. LookupError while it has none."""
        with self.inside():
            address = self.connected_to().partition(":")[0]
        return {f"{SUBNET}.{place + 1}": place for place in range(NODES)}[address]

    def set_cable(self, plugged: bool) -> None:
        """Without the cable, nobody is notified when this host's connections end."""
        run("ip", "link", "set", f"node{self.place + 1}", *(
            ("master", "hub") if plugged else ("nomaster",)))


@contextlib.contextmanager
def datacenter(label: str, count: int) -> Iterator[tuple[Namespaces, Cluster, list[Host]]]:
    """The nodes have the first places of the network. The agents know only the first node."""
    with contextlib.ExitStack() as stack:
        network = stack.enter_context(contextlib.closing(Namespaces(NODES + count)))
        of_nodes = types.SimpleNamespace(places=network.places[:NODES],
                                         node_arguments=(*network.node_arguments, *SETTINGS))
        cluster = stack.enter_context(Cluster.on_network(of_nodes, f"hosts-{label}"))
        yield network, cluster, [
            stack.enter_context(Host(f"{label}-{number + 1}", network, NODES + number))
            for number in range(count)]


def consul_api(node: Server) -> Api:
    return Api(HTTP_PORT, host=node.host)


def in_nacos(node: Server, service: str) -> list[str]:
    listed = fetch("GET", node.url(f"/v1/ns/instance/list?serviceName={service}")).ok().json
    return sorted(instance["ip"] for instance in listed["hosts"] if instance["healthy"])


def _encoded(number: int, value: bytes) -> bytes:
    return bytes([number << 3 | 2, len(value)]) + value


def _decoded(message: bytes, *path: int) -> list[Any]:
    """The values at a path of Protobuf field numbers."""
    fields = UnknownFieldSet(Empty.FromString(message))
    values = [field.data for field in fields if field.field_number == path[0]]
    return [leaf for value in values for leaf in _decoded(value, *path[1:])] if path[1:] else values


def in_xds(node: Server, service: str) -> list[str]:
    """The healthy endpoints. Envoy's message definitions need a Python environment of their own,
    so this uses field numbers."""
    request = (_encoded(2, _encoded(1, b"test")) + _encoded(3, service.encode())
               + _encoded(4, b"type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"))
    with grpc.insecure_channel(f"{node.host}:{XDS_PORT}") as channel:
        response = next(channel.stream_stream(ADS)(iter([request]), timeout=MAX_WAIT_S))
    lb_endpoints, health_status, address, healthy = (2, 2, 2, 2), 2, (1, 1, 1, 2), 1
    return sorted(_decoded(endpoint, *address)[0].decode()
                  for endpoint in _decoded(response, *lb_endpoints)
                  if _decoded(endpoint, health_status) == [healthy])
