"""What writes cost three nodes, and the placement of leaders that lowers it."""

import contextlib
import signal
import subprocess
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.http_client import metric
from harness.support.server import Server, wait_until

PARTITIONS = 4
WRITES = 150
MAX_WAIT_S = 30
# The metrics count neither the probes between members nor the syncs of table files.
MARGIN = 1.25
SENDS = ("sendto", "sendmsg")
RECEIVES = ("recvfrom", "recvmsg")
WAITS = ("futex", "epoll_wait", "epoll_pwait", "timerfd_settime", "restart_syscall")


@pytest.fixture(scope="module")
def settings_file(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("write-costs") / "application.properties"
    path.write_text("cluster.leaders=together\n")
    return path


@pytest.fixture(scope="module")
def cluster(settings_file: Path) -> Iterator[Cluster]:
    settings = {"storage.partitions": PARTITIONS, "config": settings_file}
    with Cluster.on_loopback(3, name="write-costs", settings=settings) as started:
        started.wait_all_up()
        yield started


def wait_for_only_leader(cluster: Cluster, asked: Server) -> Server:
    found: list[Server] = []

    def has_one(members: dict) -> bool:
        found[:] = [node for node in cluster.nodes
                    if members.get(node.address, {}).get("leads") == PARTITIONS + 1]
        return bool(found)

    cluster.wait_for_members(asked, "one node leads all partitions", has_one)
    return found[0]


def publish_configs(node: Server, count: int) -> None:
    with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as connection:
        for number in range(count):
            assert connection.call("POST", "/nacos/v1/cs/configs", dataId="cost",
                                   group=f"group-{number % 16}", content=number) == (200, "true")


@contextlib.contextmanager
def counted_system_calls(nodes: list[Server], report: Path) -> Iterator[Counter[str]]:
    """The counter is filled when the block ends."""
    def are_traced() -> bool:
        if tracer.poll() is not None:
            pytest.skip("strace may not attach to other processes here")
        return all("TracerPid:\t0\n" not in status.read_text() for node in nodes
                   for status in Path(f"/proc/{node.pid}/task").glob("*/status"))

    calls: Counter[str] = Counter()
    targets = [f"--attach={node.pid}" for node in nodes]
    with subprocess.Popen(["strace", "-fcq", "-U", "calls,name", "-o", report, *targets]) as tracer:
        try:
            wait_until(are_traced, MAX_WAIT_S, "strace has attached to all threads")
            yield calls
        finally:
            tracer.send_signal(signal.SIGINT)
    for line in report.read_text().splitlines():
        count, name = line.split()
        if count.isdigit() and name != "total":
            calls[name] = int(count)


def test_a_message_and_a_sync_take_few_system_calls(cluster: Cluster, tmp_path: Path) -> None:
    """The limits are per message and sync, so that heartbeats cannot exceed them."""
    def totals() -> list[float]:
        return [sum(metric(node, name) for node in cluster.nodes)
                for name in ("muster_peer_messages_sent_total", "muster_log_syncs_total")]

    leader = wait_for_only_leader(cluster, cluster.nodes[0])
    follower = next(node for node in cluster.nodes if node is not leader)
    publish_configs(follower, 16)
    before = totals()
    with counted_system_calls(cluster.nodes, tmp_path / "calls") as calls:
        publish_configs(follower, WRITES)
    messages, syncs = (after - earlier for after, earlier in zip(totals(), before, strict=True))
    assert calls["fdatasync"] >= WRITES, calls
    assert calls["fdatasync"] + calls["fsync"] <= MARGIN * syncs, calls
    assert calls["pwrite64"] <= MARGIN * syncs, calls
    assert sum(calls[name] for name in SENDS) <= MARGIN * (messages + WRITES), calls
    assert sum(calls[name] for name in RECEIVES) <= MARGIN * (messages + WRITES), calls
    # Timers cause waits however little happens, so those are left out.
    others = calls.total() - sum(calls[name] for name in WAITS)
    assert others <= 4 * messages + 2 * syncs + 3 * WRITES, calls


def test_gathered_leaders_survive_a_failure_and_spread_again(cluster: Cluster,
                                                             settings_file: Path) -> None:
    leader = wait_for_only_leader(cluster, cluster.nodes[0])
    survivor = next(node for node in cluster.nodes if node is not leader)
    cluster.kill9([leader])
    successor = wait_for_only_leader(cluster, survivor)
    assert successor is not leader
    publish_configs(survivor, 16)
    cluster.start([leader])
    cluster.wait_all_up()
    assert wait_for_only_leader(cluster, leader) is successor

    settings_file.write_text("cluster.leaders=spread\n")
    for node in cluster.nodes:
        node.process.send_signal(signal.SIGHUP)
    cluster.wait_for_members(
        leader, "every node leads",
        lambda members: sorted(each["leads"] for each in members.values()) == [1, 2, 2])
