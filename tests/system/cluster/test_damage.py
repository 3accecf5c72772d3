"""Bits flip in the files of real nodes, which repair themselves or exit with code 1."""

import base64
import contextlib
import hashlib
import os
import random
from collections.abc import Sequence
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.http_client import fetch, metric
from harness.support.server import Server, wait_until
from harness.support.stored_bytes import files_with
from system.cluster.growing import CONFIGS, publish, shows
from system.cluster.states import call
from system.upgrade.fixtures import TODAY

pytestmark = pytest.mark.settings({"storage.partitions": 4})

WAIT_S = 90
NAMES = [f"config-{number}" for number in range(24)]
# Its rows are in the middle of a partition, so a start does not read their blocks.
VICTIM = NAMES[19]
FOUND = "found damaged data"
REPAIRED = "has been repaired"
REMEDY = "check the disk. If other members have the data"


def content_of(name: str) -> str:
    """It does not compress, so the files contain it as it is."""
    return hashlib.shake_128(name.encode()).hexdigest(5000)


def fill(nodes: Sequence[Server]) -> None:
    for name in NAMES:
        publish(nodes[0], name, content_of(name))
    for node in nodes:
        expect_configs(node)


def expect_configs(node: Server) -> None:
    wait_until(lambda: all(shows(node, name, content_of(name)) for name in NAMES), WAIT_S,
               lambda: f"{node.address} serves all configs:\n{node.log_tail()}", 0.2)


def flip_bits(node: Server, pattern: str, text: str = content_of(VICTIM)[:40],
              mask: int = 1) -> list[Path]:
    """Damages each occurrence of the text, and returns the files."""
    damaged = []
    for path in node.data.glob(pattern):
        with path.open("r+b") as file:
            data = file.read()
            offset = data.find(text.encode())
            damaged += [path] if offset >= 0 else []
            while offset >= 0:
                os.pwrite(file.fileno(), bytes([data[offset] ^ mask]), offset)
                offset = data.find(text.encode(), offset + 1)
    assert damaged, f"no file {pattern} contains the text"
    return damaged


def warning_about(node: Server, asked: Server) -> str:
    status = fetch("GET", asked.url("/muster/v1/cluster/status", context=""), timeout_s=30)
    members = status.json["figures"] if status.status == 200 else []
    return "".join(warning["message"] for member in members
                   for warning in member.get("warnings", [])
                   if warning["code"] == "replica_damaged" and node.address in warning["message"])


def expect_warning(node: Server, asked: Server, words: str) -> None:
    wait_until(lambda: words in warning_about(node, asked), WAIT_S,
               lambda: f"a warning says '{words}':\n{node.log_tail()}", 0.2)


def expect_repair(node: Server, asked: Server, files: Sequence[Path]) -> None:
    expect_configs(node)
    expect_warning(node, asked, REPAIRED)
    assert "Check the disk" in warning_about(node, asked)
    wait_until(lambda: not any(path.exists() for path in [*files, node.data / "damaged"]), WAIT_S,
               "the damaged files are gone")
    assert metric(node, "muster_storage_damage_total") >= 1
    assert metric(asked, "muster_storage_damage_total", 0) == 0
    node.wait_ready()
    publish(node, VICTIM, content_of(VICTIM))


def expect_own_copy(cluster: Cluster, node: Server) -> None:
    """After a restart, the node finds nothing wrong and counts for the majority."""
    node.restart()
    cluster.kill9([next(each for each in cluster.nodes if each is not node)])
    for name in NAMES:
        publish(node, name, content_of(name))
    expect_configs(node)
    assert metric(node, "muster_storage_damage_total") == 0


def expect_exit(node: Server) -> None:
    wait_until(lambda: not node.running(), WAIT_S, lambda: f"it exits:\n{node.log_tail()}")
    assert node.stop() == 1
    assert REMEDY in node.log_text()


def test_table_file_is_repaired_while_the_node_runs(cluster: Cluster) -> None:
    healthy, sick, _ = cluster.nodes
    fill(cluster.nodes)
    sick.restart()  # This moves the rows into files, and empties the caches.
    files = flip_bits(sick, "tables/*.sst")
    # Until its replica has caught up, the node reads from the others and cannot notice anything.
    wait_until(lambda: shows(sick, VICTIM, content_of(VICTIM)) and FOUND in sick.log_text(),
               WAIT_S, lambda: f"a read finds the damage:\n{sick.log_tail()}", 0.2)
    expect_repair(sick, healthy, files)
    log = sick.log_text()
    assert log.count(FOUND) == 1
    assert "stopping the storage worker" not in log
    assert "restarting it" not in log


@pytest.mark.long
def test_damage_that_a_write_finds_is_repaired(cluster: Cluster) -> None:
    healthy, sick, _ = cluster.nodes
    fill(cluster.nodes)
    sick.stop()
    files = flip_bits(sick, "tables/*.sst")
    publish(healthy, VICTIM, "changed")
    publish(healthy, VICTIM, content_of(VICTIM))
    sick.start(wait=False)
    expect_repair(sick, healthy, files)
    assert "stopping the storage worker" not in sick.log_text()
    expect_own_copy(cluster, sick)


@pytest.mark.long
def test_large_encrypted_table_is_repaired(tmp_path: Path) -> None:
    keys = tmp_path / "keys"
    keys.write_text(f"first: {base64.b64encode(os.urandom(32)).decode()}\n")
    large = {f"large-{number}": os.urandom(45_000).hex() for number in range(400)}
    with Cluster.on_loopback(3, settings={"storage.partitions": 1,
                                          "config.encryption.key-file": keys}) as cluster:
        healthy, sick, _ = cluster.nodes
        for name, content in large.items():
            publish(healthy, name, content)
        fill(cluster.nodes)
        sick.restart()
        files = [path for path in sick.data.glob("tables/*.sst") if path.stat().st_size > 2**20]
        # The ciphertext does not show where the configs are, so bits flip throughout the files.
        for path in files:
            with path.open("r+b") as file:
                for offset in range(0, path.stat().st_size, 2**20):
                    stored = os.pread(file.fileno(), 1, offset)[0]
                    os.pwrite(file.fileno(), bytes([stored ^ 1]), offset)
        wait_until(lambda: all(shows(sick, *config) for config in large.items()), WAIT_S,
                   sick.log_tail, 0.5)
        expect_repair(sick, healthy, files)
        assert all(shows(sick, *config) for config in large.items())
        assert not files_with(sick.data, large["large-0"][:40].encode())


@pytest.mark.long
def test_partition_0_is_repaired_at_startup(cluster: Cluster) -> None:
    healthy, sick, _ = cluster.nodes
    description = content_of("namespace")[:100]
    assert call(healthy, "POST", "/nacos/v1/console/namespaces", customNamespaceId="kept",
                namespaceName="kept", namespaceDesc=description) == (200, "true")
    fill(cluster.nodes)
    sick.stop()
    files = flip_bits(sick, "tables/*.sst", description)
    sick.start(wait=False)
    expect_repair(sick, healthy, files)
    assert description in call(sick, "GET", "/nacos/v1/console/namespaces")[1]
    expect_own_copy(cluster, sick)


@pytest.mark.long
@pytest.mark.parametrize("entries", [20, 5200], ids=["whole-log", "compacted-log"])
@pytest.mark.settings({"storage.partitions": 1, "raft.snapshot-threshold": 100})
def test_tables_that_cannot_be_opened_are_replaced(cluster: Cluster, entries: int) -> None:
    healthy, sick, _ = cluster.nodes
    fill(cluster.nodes)
    for number in range(entries):
        publish(healthy, "counter", str(number))
    sick.stop()
    for path in sick.data.glob("tables/*.sst"):
        os.truncate(path, path.stat().st_size - 1)
    sick.start(wait=False)
    expect_repair(sick, healthy, [])
    expect_own_copy(cluster, sick)


@pytest.mark.long
@pytest.mark.parametrize("name", [VICTIM, NAMES[-1]], ids=["middle", "end"])
def test_log_file_is_repaired_at_startup(cluster: Cluster, name: str) -> None:
    healthy, sick, _ = cluster.nodes
    fill(cluster.nodes)
    sick.restart()  # This moves the entries from the write-ahead log into a table file.
    sick.stop()
    files = flip_bits(sick, "db/*.sst", content_of(name)[:40])
    sick.start(wait=False)
    expect_repair(sick, healthy, files)
    expect_own_copy(cluster, sick)


@pytest.mark.long
def test_log_file_is_repaired_when_a_follower_needs_it(cluster: Cluster) -> None:
    healthy, sick, behind = cluster.nodes
    behind.stop()
    fill([healthy, sick])
    sick.restart()
    files = flip_bits(sick, "db/*.sst", content_of(NAMES[0])[:40])
    # Only the sick node can now be elected, and only it can send the entries.
    healthy.kill9()
    behind.start(wait=False)
    expect_configs(behind)
    expect_repair(sick, behind, files)
    assert "storage has stopped" not in sick.log_text()


@pytest.mark.long
def test_write_ahead_log_with_one_wrong_bit_is_corrected(cluster: Cluster) -> None:
    healthy, sick, _ = cluster.nodes
    fill(cluster.nodes)
    sick.kill9()
    flip_bits(sick, "db/*.log")
    sick.start()
    expect_repair(sick, healthy, [])


@pytest.mark.long
def test_write_ahead_log_with_more_damage_ends_the_node(cluster: Cluster) -> None:
    sick = cluster.nodes[1]
    fill(cluster.nodes)
    sick.kill9()
    flip_bits(sick, "db/*.log", mask=3)
    expect_exit(sick.start(wait=False))


@pytest.mark.long
def test_two_members_are_repaired_from_the_third(cluster: Cluster) -> None:
    healthy, *sick = cluster.nodes
    fill(cluster.nodes)
    for node in sick:
        node.restart()
    files = [[path for name in NAMES for path in
              flip_bits(node, "tables/*.sst", content_of(name)[:40])] for node in sick]
    for node in sick:
        shows(node, VICTIM, "")
    for node, damaged in zip(sick, files, strict=True):
        expect_repair(node, healthy, damaged)


@pytest.mark.long
def test_nothing_is_deleted_without_a_healthy_majority(cluster: Cluster) -> None:
    healthy, sick, absent = cluster.nodes
    fill(cluster.nodes)
    sick.restart()
    absent.kill9()
    files = flip_bits(sick, "tables/*.sst")
    expect_configs(sick)
    expect_warning(sick, healthy, "needs a healthy majority")
    sick.wait_for_log("cannot be rebuilt yet", WAIT_S)
    publish(sick, VICTIM, content_of(VICTIM))
    assert all(path.exists() for path in files)
    absent.start()
    expect_repair(sick, healthy, files)


@pytest.mark.long
def test_standalone_node_keeps_its_copy(node: Server) -> None:
    fill([node])
    node.restart()
    files = flip_bits(node, "tables/*.sst")
    assert call(node, "GET", f"/nacos{CONFIGS}", dataId=VICTIM, group=VICTIM)[0] >= 500
    expect_warning(node, node, "keeps the only copy")
    assert sum(shows(node, name, content_of(name)) for name in NAMES) >= len(NAMES) - 2
    assert "stopping the storage worker" not in node.log_text()
    # A deletion must read the row, now and after each restart.
    call(node, "DELETE", f"/nacos{CONFIGS}", dataId=VICTIM, group=VICTIM)
    expect_exit(node)
    expect_exit(node.start(wait=False))
    assert all(path.exists() for path in files)


@pytest.mark.long
@pytest.mark.parametrize(("count", "program"), [(3, "musterd"), (5, "musterd-fault")])
def test_random_bits_never_cause_wrong_data(count: int, program: str, seed: int) -> None:
    rng = random.Random(seed)
    with Cluster.on_loopback(count, settings={"storage.partitions": 4},
                             binary=TODAY.with_name(program)) as cluster:
        healthy, sick, *_ = cluster.nodes
        fill(cluster.nodes)
        for _ in range(12):
            sick.restart()
            if rng.random() < 0.5:
                sick.stop()
            # A compaction must not delete the file while it is being chosen.
            with sick.paused() if sick.running() else contextlib.nullcontext():
                path = choose_file(sick, rng)
                file = path.open("r+b")
            with file:
                data = file.read()
                # A file's index and properties are at its end.
                span = min(len(data), rng.choice((2000, len(data))))
                offset = len(data) - 1 - rng.randrange(span)
                print(f"flipping a bit at {offset} of {len(data)} in {path}")
                os.pwrite(file.fileno(), bytes([data[offset] ^ 1 << rng.randrange(8)]), offset)
                if not survives(sick, healthy):
                    assert path.parent.name == "db", "damaged tables have ended the node"
                    expect_exit(sick)
                    os.pwrite(file.fileno(), data[offset:offset + 1], offset)
                    sick.start()
            for name in NAMES:
                publish(sick, name, content_of(name))


def choose_file(node: Server, rng: random.Random) -> Path:
    files = [path for folder in ("db", "tables") for pattern in ("*.sst", "MANIFEST-*")
             for path in sorted((node.data / folder).glob(pattern))]
    return rng.choices(files, [path.stat().st_size ** 0.5 for path in files])[0]


def survives(node: Server, asked: Server) -> bool:
    """Lets the node read its data, before and after a restart, and waits for any repair."""
    def is_sound() -> bool:
        responses = [call(node, "GET", f"/nacos{CONFIGS}", dataId=name, group=name)
                     for name in NAMES]
        for name, (status, body) in zip(NAMES, responses, strict=True):
            assert status != 404
            assert status != 200 or body == content_of(name)
        warning = warning_about(node, asked)
        return (all(status == 200 for status, _ in responses) and node.ready()
                and (not warning or REPAIRED in warning))

    for restarts in (False, True):
        if restarts:
            node.stop()
        if not node.running():
            node.start(wait=False)
        wait_until(lambda: not node.running() or is_sound(), WAIT_S, node.log_tail, 0.2)
        if not node.running():
            return False
    return True
