"""The hosts of a cluster's nodes, with disks, links and clocks that can degrade."""

import contextlib
import tempfile
from collections.abc import Mapping
from pathlib import Path

from harness.support.cluster import Cluster
from harness.support.consul_api import Api
from harness.support.http_client import fetch
from harness.support.server import Server, answers
from harness.support.volume import SmallVolume
from system.cluster.network import APPLICATIONS
from system.cluster.preloads import sync_faults
from system.gray_failures.links import Links

CONSUL_PORT, DNS_PORT = 8500, 8600
SETTINGS = {"consul.enabled": "true", "consul.port": CONSUL_PORT,
            "dns.enabled": "true", "dns.port": DNS_PORT,
            "consul.check-networks": f"{APPLICATIONS}/32"}
VOLUME_MIB = 256
# Values for `set_sync_ms`.
HEALTHY, HANGS, FROZEN, FAILS = 0, 10**9, 2 * 10**9, -1
# After this time, a client tries another node.
REQUEST_TIMEOUT_S = 3.0


def consul(node: Server, timeout_s: float = REQUEST_TIMEOUT_S) -> Api:
    return Api(CONSUL_PORT, host=node.host, timeout_s=timeout_s)


def is_ready(node: Server) -> bool:
    """`Server.ready` asks a route that also passes without a leader."""
    return answers(node.url("/health/ready", ""))


def read_status(node: Server) -> dict:
    """Empty if the node does not respond."""
    try:
        response = fetch("GET", node.url("/v1/cluster/status", "/muster"),
                         timeout_s=2 * REQUEST_TIMEOUT_S)
    except OSError:
        return {}
    return response.json if response.status == 200 else {}


class Hosts:
    """Equips a cluster that has not been started. `stack` must end after the nodes."""

    def __init__(self, stack: contextlib.ExitStack, cluster: Cluster, links: Links,
                 settings: Mapping[str, object]) -> None:
        self.cluster, self.links = cluster, links
        self.nodes = cluster.nodes
        self.volumes: dict[Server, SmallVolume] = {}
        self._stack = stack
        self._folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        for node in self.nodes:
            node.args += [f"--{key}={value}" for key, value in {**SETTINGS, **settings}.items()]
            node.args.append(f"--log.file={self._folder / node.name}.log")
            node.env |= {
                "LD_PRELOAD": f"{sync_faults()} {node.env.get('LD_PRELOAD', '')}".strip(),
                "SYNC_FAULT_FILE": str(self._folder / node.name),
                "MUSTER_NAMING_HEALTHCHECK_NETWORKS": f"{APPLICATIONS}/32"}

    def use_small_volumes(self) -> None:
        """They are in memory, so other users of the machine's disk cannot make a node sick."""
        for node in self.nodes:
            volume = SmallVolume(node.data, VOLUME_MIB)
            self.volumes[node] = self._stack.enter_context(contextlib.closing(volume))
            node.wrap = [*volume.inside, *node.wrap]

    def set_sync_ms(self, node: Server, duration_ms: int) -> None:
        staged = self._folder / f"{node.name}.new"
        staged.write_text(str(duration_ms))
        staged.rename(self._folder / node.name)

    def index(self, node: Server) -> int:
        return self.nodes.index(node)

    def others(self, node: Server) -> list[Server]:
        return [other for other in self.nodes if other is not node]

    def leader_first(self) -> list[Server]:
        """The nodes, starting with the leader of partition 0, which serves the Consul API."""
        leaders = [member["address"] for member in read_status(self.nodes[0]).get("members", [])
                   if member["isLeader"]]
        return sorted(self.nodes, key=lambda node: node.address not in leaders)
