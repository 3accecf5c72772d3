"""A cluster of five is backed up under load, loses its majority, and is brought back by the
steps of deploy/docs/reference/operations/recovery.md."""

import threading
from functools import partial
from typing import Any

from harness.support.assertions import in_background
from harness.support.cluster import Cluster
from harness.support.server import wait_until
from system.backup.recovery import members, restore_to_three
from system.backup.shell import MAX_WAIT_S, Node, Shell
from system.upgrade import contents

LINKS = 12
WRITES_MAX = 100_000


class Chain:
    """Writes 0, 1, 2, … round a key of Consul and configs of different groups, each once the one
    before was acknowledged. At any one moment they hold consecutive numbers."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.acknowledged = -1

    def run(self, nodes: list[Node], stop: threading.Event) -> None:
        for turn in range(WRITES_MAX):
            if stop.is_set():
                return
            node, number = nodes[turn % len(nodes)], self.acknowledged + 1
            if link := number % LINKS:
                done = node.publish(f"{self.name}-{link}", str(number))
            else:
                done = node.consul.call("PUT", f"/v1/kv/{self.name}", str(number)).status == 200
            self.acknowledged += done

    def goes_round(self) -> None:
        goal = self.acknowledged + LINKS
        wait_until(lambda: self.acknowledged >= goal, MAX_WAIT_S, f"{self.name} is written")

    def check(self, node: Node, at_least: int) -> None:
        found = [int(node.config(f"{self.name}-{link}") or -1) for link in range(1, LINKS)]
        found = sorted([*found, node.consul.get(f"/v1/kv/{self.name}?raw")])
        assert found == list(range(found[0], found[0] + LINKS)), f"no moment had {found}"
        assert found[-1] >= at_least, f"{at_least} was acknowledged before: {found}"


def kept(node: Node) -> dict[str, Any]:
    """Configs, grays, namespaces, services, persistent instances, keys; with times and ids."""
    return contents.read(node.address) | {"keys": node.consul.call("GET", "/v1/kv/kept").text}


def shows(node: Node, wanted: dict[str, Any]) -> None:
    wait_until(lambda: kept(node) == wanted, MAX_WAIT_S,
               lambda: f"{node.address}: {contents.losses(wanted, kept(node))[:3]}", 0.2)


def cluster_with_data(shell: Shell) -> list[Node]:
    nodes = [shell.node() for _ in range(5)]
    Cluster(nodes).start()
    first = nodes[0]
    wait_until(lambda: sum(each["state"] == "UP" and each["entered"] and 0 < each["held"] < 17
                           for each in members(first).values()) == 5,
               MAX_WAIT_S, lambda: f"all are up, and none has everything: {members(first)}")
    contents.write([first.address], contents.writes())
    first.consul.put("/v1/kv/kept?flags=7", bytes(range(256)))
    return nodes


def back_up_under_load(shell: Shell, nodes: list[Node], chains: list[Chain],
                       names: list[str]) -> None:
    before = {}
    with in_background(*(partial(chain.run, nodes) for chain in chains)):
        for name, node in zip(names, nodes, strict=False):
            for chain in chains:
                chain.goes_round()
            before[name] = [chain.acknowledged for chain in chains]
            done = shell.tries("backup", name, "--node", node.address, "--timeout", str(MAX_WAIT_S))
            assert done.returncode == 0, done.stderr
            print(done.stderr + done.stdout, end="", flush=True)
    for name in names:
        shell.does("restore", name, "--data", f"{name}.data")
        with shell.node(data=f"{name}.data") as restored:
            for chain, at_least in zip(chains, before[name], strict=True):
                chain.check(restored, at_least)


def test_a_lost_cluster_is_restored(shell: Shell) -> None:
    old = cluster_with_data(shell)
    chains = [Chain(f"chain-{number}") for number in range(4)]
    back_up_under_load(shell, old, chains, ["a", "b", "c"])
    wanted = kept(old[0])
    old[0].kill9()
    back_up_under_load(shell, old[1:], chains, ["one-down"])
    # Only the survivor has this, and a longer log than the archive.
    survivor = old[4]
    survivor.consul.put("/v1/kv/kept", "behind the archive")
    for node in old[1:4]:
        node.kill9()
    shell.fails("backup", "none", "--node", survivor.address, "--timeout", "0", says="503")
    survivor.kill9()

    # At addresses of the old members, where the survivor looks for its majority.
    new = restore_to_three(shell, "one-down", [node.port for node in old[:3]])
    survivor.start(wait=False)
    new[1].wait_for_log("are in different clusters", MAX_WAIT_S)
    for node in new:
        shows(node, wanted)
    assert set(members(new[0])) == {node.address for node in new}
    new[0].kill9()
    wait_until(partial(new[1].publish, "new", "x"), MAX_WAIT_S, "two of three take writes")
    shell.does("backup", "new", "--node", new[1].address, "--timeout", str(MAX_WAIT_S))
    assert b"first life" in (shell.folder / "new").read_bytes(), "only the history has that"
    assert not survivor.ready() and not survivor.publish("old", "x")
