"""Nodes that find each other with --join, and waits for their state."""

import shutil
from pathlib import Path

from harness.support.server import Server, free_port, wait_until
from system.cluster.growing import READY_S, members, publish, shows
from system.cluster.states import call

TOKEN = "a-shared-secret-for-this-test"
CONTENTS = {f"key-{number}": f"content {number}" for number in range(12)}


class Site:
    """Nodes on 127.0.0.N that share one main port, as hosts do."""

    def __init__(self, folder: Path, name: str) -> None:
        self.folder = folder
        self.name = name
        self.port = free_port()
        self.nodes: dict[int, Server] = {}
        self.wrap: list[str] = []

    def address(self, number: int) -> str:
        return f"127.0.0.{number}:{self.port}"

    def join(self, *numbers: int) -> tuple[str, str]:
        return "--join", ",".join(self.address(each) for each in numbers)

    def data(self, number: int) -> Path:
        return self.folder / f"data-{number}"

    def start(self, number: int, *args: str, token: str = TOKEN, host: str = "") -> Server:
        self.data(number).mkdir(exist_ok=True)
        node = Server(port=self.port, host=host or f"127.0.0.{number}", data=self.data(number),
                      args=["--storage.partitions=3", *args], ready_s=READY_S, wrap=self.wrap,
                      env={"MUSTER_CLUSTER_JOIN_TOKEN": token}, name=f"{self.name}-{number}")
        self.nodes[number] = node
        return node.start(wait=False)

    def lose_disk(self, number: int) -> None:
        self.nodes[number].kill9()
        shutil.rmtree(self.data(number))

    def fill(self, number: int) -> None:
        self.nodes[number].wait_ready()
        for name, content in CONTENTS.items():
            publish(self.nodes[number], name, content)

    def expect_members(self, *numbers: int, names: set[str] | None = None) -> None:
        """These nodes are ready, list exactly each other, and have all configs."""
        wanted = names or {self.address(each) for each in numbers}
        for number in numbers:
            node = self.nodes[number]
            node.wait_ready()
            wait_until(lambda node=node: set(members(node)) == wanted
                       and all(shows(node, *each) for each in CONTENTS.items()), READY_S,
                       lambda node=node: f"{node.address} has all data and the members {wanted}, "
                                         f"not {set(members(node))}")

    def expect_votes(self, number: int, total: int) -> None:
        node = self.nodes[number]
        wait_until(lambda: sum(int(each["votes"]) for each in members(node).values()) == total,
                   READY_S, lambda: f"the members have {total} votes: {members(node)}")

    def expect_directory_known(self, number: int, to: int) -> None:
        """Until then, node `to` accepts any disk at the other node's address as that member."""
        identity = (self.data(number) / "IDENTITY").read_bytes()
        directory = identity.split(b"\ncluster ")[1].split()[0]
        wait_until(lambda: directory in (self.data(to) / "CLUSTER").read_bytes(), READY_S,
                   f"node {to} has recorded the data directory of node {number}")


def readiness(node: Server) -> str:
    return call(node, "GET", "/health/ready")[1]


def expect_waiting(node: Server, reason: str, in_log: str = "") -> None:
    wait_until(lambda: reason in readiness(node) and in_log in node.log_text(), READY_S,
               lambda: f"{node.address} waits with '{reason}' and logs '{in_log}': "
                       f"{readiness(node)}\n{node.log_tail(5)}")
    assert "127.0.0." not in readiness(node), "anonymous callers learn no member's address"
