"""A recovery that combines the data directories of several survivors."""

import base64
import re
import shutil
import subprocess
from pathlib import Path

from harness.support.cluster import Cluster
from harness.support.commands import spawned
from harness.support.server import wait_until
from system.backup.recovery import (
    REFUSED_EXIT_CODE,
    cluster_id,
    members,
    offline,
    partition_of,
    states,
    wait_for_members,
)
from system.backup.shell import MAX_WAIT_S, MUSTERD, Node, Shell, files_in

PARTITIONS = 6
SIZE = f"--storage.partitions={PARTITIONS}"
# One group in each config partition.
GROUPS = {partition_of(f"g{number}", PARTITIONS): f"g{number}" for number in range(100)}


def write_everywhere(nodes: list[Node], content: str) -> None:
    """Returns when every replica on these nodes has the content."""
    for group in GROUPS.values():
        wait_until(lambda group=group: nodes[0].publish(group, content), MAX_WAIT_S, "a write")
    wait_until(lambda: nodes[0].consul.call("PUT", "/v1/kv/key", content).status == 200,
               MAX_WAIT_S, "a write to partition 0")
    for node in nodes:
        wait_until(lambda node=node: contents(node) == [content] * (PARTITIONS + 1), MAX_WAIT_S,
                   f"{node.address} has all writes")


def contents(node: Node) -> list[str | None]:
    """Returns one value from each partition."""
    return [node.consul.call("GET", "/v1/kv/key?stale&raw").text,
            *(node.config(GROUPS[each]) for each in range(1, PARTITIONS + 1))]


def kill_while_copying(node: Node, *words: str) -> None:
    """Kills the command as soon as it has copied tables, unless it has finished by then."""
    marker = node.data / "RECOVERY"
    notes = {each: each.read_bytes() for each in (marker, node.data / "SOURCES")}
    before = set(node.data.glob("tables/*.sst"))
    command = [MUSTERD, "--bind", node.host, "--data", node.data, *node.args, *words]
    with spawned(command, stdout=subprocess.DEVNULL):
        wait_until(lambda: set(node.data.glob("tables/*.sst")) - before, MAX_WAIT_S,
                   "tables are copied", 0.001)
    if not marker.exists():
        # As after a crash just before the last step.
        for path, content in notes.items():
            path.write_bytes(content)


def refuses_unusable_sources(shell: Shell, target: Node, source: Node) -> None:
    def refusal(path: Path, code: int = REFUSED_EXIT_CODE) -> str:
        return offline(target, "--recovery-report", "--recover-from", str(path), code=code)

    assert "Stop that node first" in refusal(source.data, code=1)
    assert "names this directory twice" in refusal(target.data / ".")
    assert "not a data directory" in refusal(shell.folder / "absent")
    assert not (shell.folder / "absent").exists()
    stranger = shell.node(SIZE)
    Cluster([stranger]).start()
    wait_for_members([stranger])
    stranger.kill9()
    assert "belongs to cluster" in refusal(stranger.data)
    assert "--recover-from needs" in offline(target, "--recover-from", str(source.data),
                                             code=REFUSED_EXIT_CODE)


def test_three_of_five_disks_are_combined(shell: Shell) -> None:
    keys = shell.folder / "keys"
    keys.write_text(f"one: {base64.b64encode(bytes(range(32))).decode()}\n")
    encrypted = f"--config.encryption.key-file={keys}"
    nodes = [shell.node(SIZE, *[encrypted] * (number < 2)) for number in range(5)]
    target, flushed, killed = nodes[:3]
    Cluster(nodes).start()
    wait_for_members(nodes)

    def is_placed() -> bool:
        found = [(each["held"], each["votes"]) for each in members(target).values()]
        return (all(held == votes in (4, 5) for held, votes in found)
                and sum(held for held, _ in found) == 5 + 3 * PARTITIONS)

    wait_until(is_placed, MAX_WAIT_S, lambda: f"three replicas each: {members(target)}", 0.1)
    write_everywhere(nodes, "old")
    assert target.stop(MAX_WAIT_S) == 0
    write_everywhere(nodes[1:], "new")
    lost_index = int(flushed.consul.get("/v1/kv/key")[0]["ModifyIndex"])
    refuses_unusable_sources(shell, target, flushed)
    # One source has the writes in its tables, and the other only in its log.
    for node in nodes[2:]:
        node.kill9()
    assert flushed.stop(MAX_WAIT_S) == 0

    held = {}
    for node in (target, flushed, killed):
        copy = shell.node(encrypted, data=f"copy-{node.port}")
        shutil.copytree(node.data, copy.data, dirs_exist_ok=True)
        alone = states(offline(copy, "--recovery-report"))
        held[node] = [each == "may be behind" for each in alone]
        assert len(held[node]) == PARTITIONS + 1 and not all(held[node])
    expected = ["new" if one or other else "old"
                for one, other in zip(held[flushed], held[killed], strict=True)]

    before = files_in(flushed.data, killed.data)
    sources = ("--recover-from", str(flushed.data), "--recover-from", str(killed.data))
    report = offline(target, "--recovery-report", *sources)
    assert states(report) == ["may be behind"] * (PARTITIONS + 1), report
    rows = re.findall(r"^\d+ +may be behind(?: +\d+){3} +(.*)", report, re.MULTILINE)
    assert ["old" if each == "this directory" else "new" for each in rows] == expected, report

    force = ("--force-new-cluster", cluster_id(report))
    (target.data / "CLUSTER.tmp").mkdir()
    assert "run the same command again" in offline(target, *force, *sources, code=1)
    (target.data / "CLUSTER.tmp").rmdir()
    kill_while_copying(target, *force, *sources)
    for fewer in ((), sources[:2]):
        assert killed.address in offline(target, *force, *fewer, code=REFUSED_EXIT_CODE)
    offline(target, *force, *sources[2:], *sources[:2])
    assert files_in(flushed.data, killed.data) == before

    target.start()
    assert contents(target) == expected
    write_everywhere([target], "recovered")
    assert int(target.consul.get("/v1/kv/key")[0]["ModifyIndex"]) > lost_index
    target.kill9()
    assert contents(target.start()) == ["recovered"] * (PARTITIONS + 1)
