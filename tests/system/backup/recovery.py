"""Steps that the tests of restores and recoveries share."""

import re
from collections.abc import Sequence
from typing import Any

from harness.support.cluster import Cluster
from harness.support.commands import attempt
from harness.support.consul_api import Api
from harness.support.server import Server, wait_until
from system.backup.shell import MAX_WAIT_S, MUSTERD, Node, Shell

REFUSED_EXIT_CODE = 2
GROUPS = [f"group-{number}" for number in range(12)]


def offline(node: Server, *words: str, code: int = 0) -> str:
    """Runs musterd with the node's own settings and these words, until it exits."""
    done = attempt(*node.wrap, MUSTERD, "--bind", node.host, "--port", node.port, "--data",
                   node.data, *node.args, *words, code=code, cwd=node.data.parent,
                   timeout_s=MAX_WAIT_S)
    return done.stdout + done.stderr


def cluster_id(report: str) -> str:
    return report.split("--force-new-cluster ")[1].strip()


def states(report: str) -> list[str]:
    return re.findall(r"^\d+ +([a-z ]+?)  +\d", report, re.MULTILINE)


def logs(node: Node, text: str) -> None:
    node.wait_for_log(text, MAX_WAIT_S)


def wait_for_members(nodes: list[Node]) -> None:
    """Returns when the first node knows every member's directory."""
    record = nodes[0].data / "CLUSTER"
    ids = [(node.data / "IDENTITY").read_bytes().split(b"cluster ")[1].split()[0] for node in nodes]
    wait_until(lambda: record.exists() and all(each in record.read_bytes() for each in ids),
               MAX_WAIT_S, "all members have entered")


def cluster_with_configs(shell: Shell, size: int, *args: str) -> list[Node]:
    """The first node has acknowledged every write, and knows every member's directory."""
    nodes = [shell.node(*args) for _ in range(size)]
    Cluster(nodes).start()
    wait_for_members(nodes)
    for group in GROUPS:
        wait_until(lambda group=group: nodes[0].publish(group, group), MAX_WAIT_S, "a write")
    return nodes


def has_configs(node: Node) -> None:
    wait_until(lambda: [node.config(group) for group in GROUPS] == GROUPS, MAX_WAIT_S,
               f"{node.address} has all configs")


def partition_of(group: str, partitions: int) -> int:
    value = 0xCBF29CE484222325
    for byte in b"public\0" + group.encode():
        value = (value ^ byte) * 0x100000001B3 % 2**64
    return 1 + value % partitions


def members(node: Node) -> dict[str, Any]:
    answer = Api(node.port).call("GET", "/muster/v1/cluster/members")
    return {each["address"]: each for each in answer.json.get("members", [])}


def restore_to_three(shell: Shell, archive: str, ports: Sequence[int | None]) -> list[Node]:
    shell.does("restore", archive, "--data", "first")
    first = shell.node(data="first", port=ports[0])
    cluster = Cluster([first])
    cluster.start()
    wait_until(lambda: any(each["entered"] for each in members(first).values()), MAX_WAIT_S,
               "the list of members shows the first")
    others = [shell.node(port=port) for port in ports[1:]]
    for node in others:
        cluster.add_spare(node)
        node.start(wait=False)
    for node in others:
        shell.does("member", "add", node.address, "--node", first.address, "--wait")
    wait_until(lambda: [each["leads"] >= 5 for each in members(first).values()] == [True] * 3,
               MAX_WAIT_S, lambda: f"three lead their share: {members(first)}", 0.1)
    return [first, *others]
