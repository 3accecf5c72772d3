"""The one harness for tests that need several musterd processes as a cluster.

    with Cluster.on_loopback(3, settings={"storage.partitions": 2}) as cluster:
        cluster.wait_all_up()
        cluster.kill9(cluster.nodes[:1])
        cluster.start(cluster.dead())
"""

import contextlib
import shutil
import signal
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from harness.support.commands import run
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until

READY_S = 60
# A membership change moves partitions, under load and on a busy machine.
MOVED_S = 60
# Writes to a partition between two comparisons of its members' tables.
COMPARE_EVERY = "200"


def member_arguments(addresses: Iterable[str]) -> list[str]:
    """For a node whose fellow members are not started by the test."""
    return ["--members", ",".join(addresses)]


def sees_all_up(node: Server) -> bool:
    members = fetch("GET", node.url("/v2/core/cluster/node/list")).ok().json["data"]
    return all(member["state"] == "UP" for member in members)


def start_all(nodes: Sequence[Server]) -> None:
    """Starts all nodes before it waits for any, because none is ready without a majority."""
    for node in nodes:
        node.start(wait=False)
    for node in nodes:
        node.wait_ready()


class Cluster:
    """Makes servers that have not been started the members of one cluster.

    Each server keeps its own ports, settings, environment and binary. `nodes` found the cluster.
    `spares` know only the first founder and wait for `join`. With `standalone`, the single node
    gets no member list. A `with` block starts the founders, and closes every server at its end
    or when the start fails."""

    def __init__(self, nodes: Sequence[Server], spares: Sequence[Server] = (),
                 standalone: bool = False) -> None:
        assert not standalone or (len(nodes) == 1 and not spares), "standalone means one node"
        self.nodes = list(nodes)
        self.spares: list[Server] = []
        self._files: tempfile.TemporaryDirectory[str] | None = None
        if not standalone:
            for node in nodes:
                node.args += member_arguments(each.address for each in nodes)
        for spare in spares:
            self.add_spare(spare)

    @classmethod
    def on_loopback(cls, count: int, **options: Any) -> Self:
        """Equal nodes on free ports. `options` are those of `Server`."""
        return cls([Server(**{"ready_s": READY_S, **options}) for _ in range(count)])

    @classmethod
    def on_network(cls, network: Any, label: str, binary: Any = None, tls: bool = False,
                   spares: int = 0, knob: Callable[[Path], Mapping[str, str]] | None = None
                   ) -> Self:
        """Nodes n1, n2, ... at the places of a network from cluster/network.py.

        The last `spares` of them are spares. `tls` encrypts the traffic between nodes and needs
        `binary`. `knob(path)` returns the environment of a node that reads a fault from that
        file; see `turn`."""
        files = tempfile.TemporaryDirectory()
        folder = Path(files.name)
        if tls:
            hosts = sorted({host for host, _, _ in network.places})
            run(Path(binary).with_name("musterctl"), "tls", "init", "--dir", folder,
                "--node", ",".join(hosts), timeout_s=20)
        servers = []
        for number, (host, port, wrap) in enumerate(network.places, 1):
            certificates = (f"--cluster.tls.ca={folder}/ca.crt",
                            f"--cluster.tls.certificate={folder}/{host}.crt",
                            f"--cluster.tls.key={folder}/{host}.key")
            server = Server(host=host, port=port, wrap=wrap, ready_s=READY_S, binary=binary,
                            name=f"cluster-{label}-n{number}",
                            env={"MUSTER_CLUSTER_COMPARE_EVERY": COMPARE_EVERY,
                                 **(knob(folder / f"n{number}") if knob else {})},
                            args=certificates if tls else network.node_arguments)
            server.name = f"n{number}"
            servers.append(server)
        founders = len(servers) - spares
        cluster = cls(servers[:founders], servers[founders:])
        cluster._files = files
        return cluster

    def __enter__(self) -> Self:
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def start(self, nodes: Sequence[Server] | None = None) -> None:
        """Starts these nodes, or all founders, and waits until they are ready."""
        start_all(self.nodes if nodes is None else nodes)

    def wait_all_up(self) -> None:
        """Needs a cluster without authentication."""
        wait_until(lambda: all(map(sees_all_up, self.nodes)), READY_S, "all see each other up")

    def kill9(self, nodes: Sequence[Server] | None = None) -> None:
        """Sends SIGKILL to these nodes, or all founders, at once and waits for their exit."""
        chosen = self.nodes if nodes is None else nodes
        for node in chosen:
            node.process.kill()
        for node in chosen:
            node.kill9()

    def stop(self) -> None:
        """Sends SIGTERM to all founders at once and waits for their exit."""
        for node in self.nodes:
            node.process.terminate()
        for node in self.nodes:
            node.stop()

    def pause(self, node: Server) -> None:
        node.pause()

    def resume(self, node: Server) -> None:
        node.process.send_signal(signal.SIGCONT)

    def turn(self, node: Server, what: object) -> None:
        """Replaces the content of the file that the node got through `knob`."""
        assert self._files, "only on_network gives nodes such a file"
        knob = Path(self._files.name) / node.name
        fresh = knob.with_suffix(".new")
        fresh.write_text(f"{what}\n")
        fresh.rename(knob)

    # -- membership changes -----------------------------------------------------

    def add_spare(self, node: Server) -> None:
        """Once started, the node waits until a member adds it."""
        node.args += member_arguments([self.nodes[0].address, node.address])
        self.spares.append(node)

    def musterctl(self, asked: Server, *words: str) -> str:
        """Runs `musterctl member ...` against a node. AssertionError if it fails."""
        program = Path(asked.binary).with_name("musterctl")
        return run(program, "member", "--node", asked.address, *words, "--timeout", MOVED_S,
                   timeout_s=MOVED_S + 30)

    def members(self, asked: Server) -> dict[str, Any]:
        """By address, as a node shows them; {} while not all groups have a leader."""
        try:
            listing = fetch("GET", asked.url("/v1/cluster/members", "/muster"),
                            timeout_s=10).ok().json
        except (AssertionError, OSError):
            return {}
        if listing["groupsKnown"] != listing["groups"]:
            return {}
        return {each["address"]: each for each in listing["members"]}

    def wait_for_members(self, asked: Server, what: str,
                         condition: Callable[[dict[str, Any]], object]) -> None:
        """An AssertionError names the members there are instead."""
        wait_until(lambda: condition(self.members(asked)), MOVED_S,
                   lambda: f"{what}; {asked.name} shows {self.members(asked)}", pause_s=0.2)

    def join(self, node: Server, asked: Server) -> None:
        """Adds a node with an empty directory; returns once it serves and votes."""
        if not node.running():
            node.start(wait=False)
        self.musterctl(asked, "add", node.address)
        node.wait_ready()
        self.wait_for_members(
            asked, f"{node.name} votes",
            lambda all: all.get(node.address, {}).get("votes", 0) > 0)

    def remove(self, node: Server, asked: Server) -> None:
        """Returns once no group has it and it is forgotten."""
        self.musterctl(asked, "remove", node.address)
        self.wait_for_members(asked, f"{node.name} is forgotten",
                              lambda all: all and node.address not in all)

    def wipe(self, node: Server) -> None:
        """kill -9, and its disk is lost."""
        node.kill9()
        shutil.rmtree(node.data)
        node.data.mkdir()

    def dead(self) -> list[Server]:
        return [node for node in self.nodes if not node.running()]

    def close(self) -> None:
        for node in self.nodes + self.spares:
            if node.running():
                self.resume(node)
            node.close()
        if self._files:
            self._files.cleanup()


@contextlib.contextmanager
def three_nodes() -> Iterator[list[Server]]:
    """A small cluster whose members see each other up."""
    with Cluster.on_loopback(3, settings={"storage.partitions": 2}) as cluster:
        cluster.wait_all_up()
        yield cluster.nodes
