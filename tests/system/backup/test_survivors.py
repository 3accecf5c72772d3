"""Recovery from a lost majority, and empty disks that found a cluster."""

import base64
import shutil

from harness.support.cluster import member_arguments
from harness.support.server import wait_until
from system.backup.recovery import (
    GROUPS,
    REFUSED_EXIT_CODE,
    cluster_id,
    cluster_with_configs,
    has_configs,
    logs,
    members,
    offline,
    partition_of,
    states,
)
from system.backup.shell import MAX_WAIT_S, Node, Shell

EXISTING = "--cluster.initial-state=existing"


def wipe(node: Node) -> None:
    node.kill9()
    shutil.rmtree(node.data)
    node.data.mkdir()
    node.log_path.unlink()


def modify_index(node: Node) -> int:
    return int(node.consul.get("/v1/kv/kept")[0]["ModifyIndex"])


def recover_with_interruptions(node: Node, former: str) -> None:
    force = ("--force-new-cluster", former)
    obstacle, marker = node.data / "CLUSTER.tmp", node.data / "RECOVERY"
    obstacle.unlink(missing_ok=True)
    obstacle.mkdir()
    assert "run the same command again" in offline(node, *force, code=1)
    obstacle.rmdir()
    assert f"--force-new-cluster {former}" in offline(node, code=REFUSED_EXIT_CODE)
    unfinished = marker.read_bytes()
    offline(node, *force)
    # As after a crash just before the last step.
    marker.write_bytes(unfinished)
    assert states(offline(node, *force)) == ["may be behind"] * 3


def test_a_survivor_becomes_a_cluster(shell: Shell) -> None:
    keys = shell.folder / "keys"
    keys.write_text(f"one: {base64.b64encode(bytes(range(32))).decode()}\n")
    first, *others = cluster_with_configs(shell, 3, "--storage.partitions=2",
                                          f"--config.encryption.key-file={keys}")
    assert "Stop the node first" in offline(first, "--recovery-report", code=1)
    first.consul.put("/v1/kv/kept", "old")
    old_index = modify_index(first)
    # The tables are not flushed, so only the log has the writes.
    first.kill9()
    wait_until(lambda: others[0].consul.call("PUT", "/v1/kv/kept", "lost").status == 200,
               MAX_WAIT_S, "the others go on")
    lost_index = modify_index(others[0])
    for node in others:
        node.kill9()

    report = offline(first, "--recovery-report")
    assert states(report) == ["may be behind"] * 3, report
    offline(first, "--force-new-cluster", "muster-1", code=REFUSED_EXIT_CODE)
    offline(first, "--force-new-cluster", "", code=REFUSED_EXIT_CODE)
    keyless = shell.node(data=str(first.data))
    assert "is encrypted" in offline(keyless, "--force-new-cluster", cluster_id(report), code=1)
    assert offline(first, "--recovery-report") == report
    recover_with_interruptions(first, cluster_id(report))

    first.args.append(EXISTING)
    first.start()
    has_configs(first)
    assert modify_index(first) == old_index
    first.consul.put("/v1/kv/kept", "new")
    assert modify_index(first) > lost_index

    others[0].start(wait=False)
    logs(first, f"refusing a node of cluster {cluster_id(report)}")
    logs(others[0], f"this node belongs to cluster {cluster_id(report)}")
    assert set(members(first)) == {first.address} and not others[0].ready()

    for node in others:
        wipe(node)
        node.args.append(EXISTING)
        node.start(wait=False)
        shell.does("member", "add", node.address, "--node", first.address, "--wait")
    wait_until(lambda: [each["votes"] for each in members(first).values()] == [3] * 3,
               MAX_WAIT_S, lambda: f"all vote: {members(first)}", 0.1)
    first.kill9()
    assert "nothing was changed" in offline(first, "--force-new-cluster", cluster_id(report),
                                            code=REFUSED_EXIT_CODE)
    first.start()
    for node in (first, *others):
        has_configs(node)


def test_missing_partitions_are_reported(shell: Shell) -> None:
    nodes = cluster_with_configs(shell, 4, "--storage.partitions=4")
    first = nodes[0]
    wait_until(lambda: [each["held"] for each in members(first).values()] == [4] * 4,
               MAX_WAIT_S, lambda: f"each lacks one partition: {members(first)}", 0.1)
    has_configs(first)
    assert first.stop(MAX_WAIT_S) == 0
    for node in nodes:
        node.kill9()
    found = states(offline(first, "--force-new-cluster",
                           cluster_id(offline(first, "--recovery-report"))))
    assert len(found) == 5 and {"missing", "outdated"} & set(found), found
    first.start()
    for group in GROUPS:
        state = found[partition_of(group, 4)]
        if state != "outdated":
            assert first.config(group) == (None if state == "missing" else group), found
        assert first.publish(group, "new") and first.config(group) == "new"


def test_a_second_cluster_is_explained(shell: Shell) -> None:
    first, *others = cluster_with_configs(shell, 3, "--storage.partitions=2")
    first.kill9()
    for node in others:
        wipe(node)
    for node in others:
        node.start(wait=False)
    for node in others:
        logs(node, f"Not reached: {first.address}. ")
        logs(node, "founding a new cluster")
        wait_until((node.data / "CLUSTER").exists, MAX_WAIT_S, "the second cluster exists")
    first.start(wait=False)
    logs(first, "started with empty data directories while this node was unreachable")
    logs(others[0], "has the data of the earlier cluster")
    assert not first.ready()
    for node in (first, *others):
        node.kill9()
    offline(first, "--force-new-cluster", cluster_id(offline(first, "--recovery-report")))
    has_configs(first.start())


def test_founding_can_be_forbidden(shell: Shell) -> None:
    node = shell.node(EXISTING, "--storage.partitions=1")
    offline(node, "--recovery-report", code=REFUSED_EXIT_CODE)
    assert "would start standalone" in offline(node, code=REFUSED_EXIT_CODE)
    assert not any(node.data.iterdir())
    node.args += member_arguments([node.address])
    node.start(wait=False)
    logs(node, "waits to join")
    logs(node, "data in")
    assert node.stop(MAX_WAIT_S) == 0 and not (node.data / "FOUNDERS").exists()

    # Standalone or restored data is no empty directory.
    node = shell.node("--storage.partitions=1").start()
    assert node.stop(MAX_WAIT_S) == 0
    assert "standalone" in offline(node, "--recovery-report", code=REFUSED_EXIT_CODE)
    node.args += [EXISTING, *member_arguments([node.address])]
    node.start()
