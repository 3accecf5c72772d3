"""Three nodes under faults, measured by clients: pauses in writes beside etcd, a hung disk, a
broken link, and false alarms under full load. Needs root."""

import base64
import contextlib
import itertools
import os
import random
import selectors
import signal
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from http.client import HTTPConnection

from harness.support.assertions import at_once
from harness.support.cluster import Cluster
from harness.support.consul_api import Api
from harness.support.http_client import fetch, metric, receive
from harness.support.server import Server, wait_until
from system.cluster.disks import figures_of, led_by
from system.cluster.network import enter_own_network, missing_for_namespaces
from system.gray_failures import apis
from system.gray_failures.faults import BrokenLink, Fault, HungDisk, LossyNode
from system.gray_failures.hosts import Hosts, read_status
from system.gray_failures.links import Links
from system.gray_failures.status import blames_in, flaws_of

from . import loadgen
from .clusters import GROUPS, NODES, EtcdCluster, balanced
from .main import collect, parser_for, report
from .peers import Etcd
from .resources import Row, checked

WRITE_EVERY_S, PAUSE_S_MAX = 0.02, 10
WAIT_S = 60
GIVE_UP_S = 30
# Sends a write to the survivor with this number, and does not wait for the response.
Write = Callable[[int], HTTPConnection]


def pauses(writes: Sequence[Write], fault: Callable[[], object]) -> list[float]:
    """For each write, the seconds from the fault until it was acknowledged. It is sent again and
    again without waiting, because an attempt that went to the old leader may hang."""
    acknowledged: dict[Write, float] = {}
    with selectors.DefaultSelector() as pending:
        began = time.monotonic()
        fault()
        for attempt in range(int(PAUSE_S_MAX / WRITE_EVERY_S)):
            for write in set(writes) - set(acknowledged):
                connection = write(attempt % (NODES - 1))
                pending.register(connection.sock, selectors.EVENT_READ, (write, connection))
            next_attempt = time.monotonic() + WRITE_EVERY_S
            while (left_s := next_attempt - time.monotonic()) > 0:
                for key, _ in pending.select(left_s):
                    write, connection = key.data
                    pending.unregister(key.fileobj)
                    with contextlib.suppress(OSError):
                        if receive(connection).status == 200:
                            acknowledged.setdefault(write, time.monotonic() - began)
            if len(acknowledged) == len(writes):
                break
        for key in list(pending.get_map().values()):
            key.data[1].close()
    assert len(acknowledged) == len(writes), f"a write still fails after {PAUSE_S_MAX} s"
    return list(acknowledged.values())


def publish(nodes: Sequence[Server], group: str, number: int) -> HTTPConnection:
    return Api(nodes[number].port, host=nodes[number].host).send(
        "POST", f"/nacos/v1/cs/configs?dataId=pause&group={group}&content={time.monotonic()}")


def group_of_each_partition(node: Server) -> dict[str, str]:
    """A group belongs to the partition whose applied index rises when only it is written."""
    groups: dict[str, str] = {}
    applied = figures_of(node, "muster_raft_applied_index")
    for group in map("group-{}".format, range(500)):
        receive(publish([node], group, 0)).ok()
        before, applied = applied, figures_of(node, "muster_raft_applied_index")
        risen = [partition for partition in applied if applied[partition] > before[partition]]
        if len(risen) == 1 and risen != ["0"]:
            groups.setdefault(risen[0], group)
        # Partition 0 has no configs.
        if len(groups) == len(applied) - 1:
            return groups
    raise RuntimeError(f"only the partitions {sorted(groups)} got a write")


def wait_until_healthy(nodes: Sequence[Server]) -> None:
    wait_until(lambda: not any(flaws_of(read_status(node), NODES) for node in nodes), WAIT_S,
               lambda: f"the status is clean: {flaws_of(read_status(nodes[0]), NODES)}", 0.2)


def muster_pauses(faults: Sequence[signal.Signals]) -> Iterator[list[float]]:
    with contextlib.ExitStack() as stack:
        cluster = balanced(stack)
        groups = group_of_each_partition(cluster.nodes[0])
        for fault in faults:
            wait_until_healthy(cluster.nodes)
            loadgen.settle(*cluster.pids(), within_s=2)
            victim = max(cluster.nodes, key=lambda node: len(led_by(node)))
            survivors = [node for node in cluster.nodes if node is not victim]
            writes = [partial(publish, survivors, groups[partition])
                      for partition in led_by(victim) - {"0"}]
            yield pauses(writes, partial(os.kill, victim.pid, fault))
            victim.kill9()
            victim.start()


def put(members: Sequence[Etcd], number: int) -> HTTPConnection:
    text = base64.b64encode(b"pause").decode()
    return Api(members[number].port).send("POST", "/v3/kv/put", {"key": text, "value": text})


def is_etcd_leader(member: Etcd) -> bool:
    status = fetch("POST", f"http://127.0.0.1:{member.port}/v3/maintenance/status", {}).ok().json
    return status.get("leader") == status["header"]["member_id"]


def etcd_pauses(faults: Sequence[signal.Signals]) -> Iterator[list[float]]:
    with contextlib.closing(EtcdCluster()) as cluster:
        members = cluster.start().servers
        for fault in faults:
            loadgen.settle(*cluster.pids(), within_s=2)
            victim = wait_until(lambda: next(filter(is_etcd_leader, members), None), WAIT_S,
                                "etcd has a leader")
            survivors = [member for member in members if member is not victim]
            yield pauses([partial(put, survivors)], partial(os.kill, victim.pids()[0], fault))
            victim.kill9()
            victim.launch(",".join(member.as_member() for member in members))
            victim.wait()


def failover(rounds: int) -> Iterator[Row]:
    faults = [signal.SIGKILL] * rounds + [signal.SIGSTOP] * rounds
    ours, theirs = list(muster_pauses(faults)), list(etcd_pauses(faults))
    killed = list(itertools.chain(*ours[:rounds]))
    etcd_killed, etcd_silent = (statistics.median(itertools.chain(*part))
                                for part in (theirs[:rounds], theirs[rounds:]))
    yield Row("leader killed: median pause in writes", statistics.median(killed), "s", 0.25,
              note=f"etcd {etcd_killed:.2f} s; {rounds} kills hit {len(killed)} partitions, the "
                   f"slowest paused for {max(killed):.2f} s")
    last = sorted(map(max, ours[rounds:]))
    yield Row("leader silent: pause of the last partition", last[-1], "s", 1.3,
              note=f"the worst of {rounds} failures, the median is {statistics.median(last):.2f} s;"
                   f" etcd's median is {etcd_silent:.2f} s")


def seconds_until(condition: Callable[[], object], began: float) -> float:
    """Infinite if it does not happen, so that the other rows are still measured."""
    while not condition():
        if time.monotonic() - began > GIVE_UP_S:
            return float("inf")
        time.sleep(0.05)
    return time.monotonic() - began


def is_named(fault: Fault, witness: Server) -> bool:
    return any(blame.code in fault.codes and blame.culprit in fault.culprits()
               for blame in blames_in(read_status(witness)))


def all_apis_work(user: apis.ApiUser) -> bool:
    return not user.first_failure()


def sickness() -> Iterator[Row]:
    with contextlib.ExitStack() as stack:
        links = stack.enter_context(contextlib.closing(Links(NODES)))
        cluster = Cluster.on_network(links, "bench-sick")
        hosts = Hosts(stack, cluster, links, {})
        stack.enter_context(cluster)
        wait_until_healthy(hosts.nodes)
        apis.prepare(hosts.nodes[0])
        loadgen.settle(*(node.pid for node in hosts.nodes))
        groups = list(group_of_each_partition(hosts.nodes[0]).values())

        leader, *others = hosts.leader_first()
        users = [apis.ApiUser(node, groups, timeout_s=0.5) for node in others]
        disk = HungDisk(hosts, leader, others[0], random.Random(0))
        with contextlib.ExitStack() as undo:
            began = time.monotonic()
            disk.inject(undo)
            named_s, *working_s = at_once([
                partial(seconds_until, partial(is_named, disk, others[0]), began),
                *(partial(seconds_until, partial(all_apis_work, user), began) for user in users)])
        yield Row("disk hangs: every API works through the others after", max(working_s), "s", 5)
        yield Row("disk hangs: the status names the node after", named_s, "s", 15)

        for kind, name in ((BrokenLink, "link breaks: the status names the link after"),
                           (LossyNode, "node loses packets: the status names it after")):
            wait_until_healthy(hosts.nodes)
            fault = kind(hosts, others[0], others[1], random.Random(0))
            fault.prepare()
            with contextlib.ExitStack() as undo:
                began = time.monotonic()
                fault.inject(undo)
                named_s = seconds_until(partial(is_named, fault, leader), began)
            yield Row(name, named_s, "s", 15, note=fault.detail)


def sum_of_terms(nodes: Sequence[Server]) -> float:
    terms = [figures_of(node, "muster_raft_term") for node in nodes]
    return sum(max(of_node[partition] for of_node in terms) for partition in terms[0])


def full_load(minutes: float) -> Iterator[Row]:
    with contextlib.ExitStack() as stack:
        # The default history would fill the disk in a long run.
        cluster = balanced(stack, settings={"config.retention.count": 5})

        def fitness_changes() -> float:
            # Older servers lack the metric. NaN misses the target.
            return sum(metric(node, "muster_fitness_changes_total", float("nan"))
                       for node in cluster.nodes)

        terms, changes = sum_of_terms(cluster.nodes), fitness_changes()
        load = loadgen.run(cluster, "http-publish", conns=64, keys=10_000, groups=GROUPS,
                           seconds=60 * minutes)
        name = f"{minutes:g} minutes of full load"
        yield Row(f"{name}: elections", sum_of_terms(cluster.nodes) - terms, "", 0,
                  note=f"{load['rps']:.0f} publishes/s, p99 {load['p99_us'] / 1000:.1f} ms")
        yield Row(f"{name}: fitness changes", fitness_changes() - changes, "", 0)
        checked(load, "publish")


def main() -> int:
    parser = parser_for("--sick-nodes", __doc__)
    parser.add_argument("--only", choices=("failover", "sickness", "load"), action="append",
                        help="may be repeated")
    parser.add_argument("--rounds", type=int, default=5,
                        help="the number of kills and of silent failures, default 5")
    parser.add_argument("--minutes", type=float, default=0.5,
                        help="of full load, default 0.5; the target applies to 30")
    options = parser.parse_args()
    if not (1 <= options.rounds <= 100 and 0 < options.minutes <= 120):
        parser.error("--rounds is from 1 to 100, and --minutes above 0 and at most 120")
    if reason := missing_for_namespaces():
        parser.error(reason)
    loadgen.build()
    enter_own_network()
    rows: list[Row] = []
    failures: list[str] = []
    for name, produce in (("failover", partial(failover, options.rounds)), ("sickness", sickness),
                          ("load", partial(full_load, options.minutes))):
        if name in (options.only or [name]):
            collect(rows, failures, name, produce)
    return report(rows, failures, {"rounds": options.rounds, "minutes": options.minutes})


if __name__ == "__main__":
    sys.exit(main())
