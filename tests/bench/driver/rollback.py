"""A staged config change with default settings: how soon a crash rolls it back, how soon the
rollback reaches all listeners, and what it costs to judge them."""

import contextlib
import functools
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from clients.rollouts.applications import Application
from clients.rollouts.changes import HOUR_S, nacos_config, percent
from clients.support.context import Http
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import metric
from harness.support.server import wait_until

from . import loadgen
from .main import collect, parser_for, report
from .peers import Muster
from .resources import MIB, SPARE_FILES, Figure, Row, Sizes, raise_file_limit

DETECTED_WITHIN_S = 20
DELIVERED_WITHIN_S = 2
PROCESSES = 5
READERS_PER_SERVICE = 20
JUDGED_FOR_S = 60
CORE_PERCENT_MAX, MIB_MAX = 5, 20
NEVER_EXPIRES = '{"enableClientBeat":"true"}'


def seconds_until_rollback(node: Muster, name: str) -> float:
    config = nacos_config(node, name)
    with contextlib.ExitStack() as stack:
        fleet = [Application(stack, "go", [node]).listen(config, exitOn="fatal")
                 for _ in range(PROCESSES)]
        change = config.roll_out("fatal", percent(10, HOUR_S))
        # A node begins no stage in its first 40 seconds.
        wait_until(lambda: any("fatal" in each.received() for each in fleet), 2 * MAX_WAIT_S,
                   "a process receives the candidate")
        crashed = time.monotonic()
        change.becomes("ROLLED_BACK")
        return time.monotonic() - crashed


def detection(node: Muster, sizes: Sizes) -> Iterator[Row]:
    rounds = [seconds_until_rollback(node, f"crash-{at}") for at in range(sizes["rounds"])]
    yield Row("from a gRPC client's crash to the rollback", max(rounds), "s", DETECTED_WITHIN_S,
              note=f"the fastest round took {min(rounds):.1f} s")


def delivery(node: Muster, sizes: Sizes) -> Iterator[Row]:
    count = min(sizes["listeners"], sizes["files"] - SPARE_FILES)
    config = nacos_config(node, "followed")
    publishes, rollbacks = [], []
    with loadgen.staged(node, "follow-config", conns=count) as (_, next_content):
        def timed(action: Callable[[], None]) -> Figure:
            loadgen.settle(node.pid)
            sent = time.time()
            action()
            return {event: at - sent for event, at in next_content().items()}

        for at in range(sizes["rounds"]):
            publishes.append(timed(functools.partial(Http(node).publish, config.name, f"v{at}")))
            change = config.request("candidate", stages=[percent(100, HOUR_S)], timedOnly=True)
            next_content()
            counted = change.bakes(1)["rollout"]["stages"][0]["of"]
            assert counted == count, f"the roll call counted {counted} of {count} listeners"
            rollbacks.append(timed(functools.partial(change.act, "abort")))
    for name, rounds, limit in (("a publish", publishes, None),
                                ("a rollback", rollbacks, DELIVERED_WITHIN_S)):
        notified, read = (statistics.median(each[event] for each in rounds)
                          for event in ("notified", "read"))
        yield Row(f"{name} until {count:,} listeners have read it", read, "s", limit,
                  note=f"all were notified after {notified:.3f} s")


class Cost(NamedTuple):
    core_percent: float
    allocated_mib: float
    resident_mib: float


def cost_of(node: Muster) -> Cost:
    """The memory is that of the peak. It has its own period, because polling takes CPU time."""
    began, cpu = time.monotonic(), loadgen.cpu_seconds(node.pid)
    time.sleep(JUDGED_FOR_S / 2)
    share = (loadgen.cpu_seconds(node.pid) - cpu) / (time.monotonic() - began)
    allocated = resident = 0.0
    while time.monotonic() - began < JUDGED_FOR_S:
        allocated = max(allocated, metric(node, "muster_allocated_bytes"))
        resident = max(resident, node.rss_bytes())
        time.sleep(0.005)
    return Cost(100 * share, allocated / MIB, resident / MIB)


def judging(node: Muster, sizes: Sizes) -> Iterator[Row]:
    count = min(sizes["listeners"], sizes["files"] - SPARE_FILES)
    services = max(1, count // READERS_PER_SERVICE)
    config = nacos_config(node, "followed")
    for client in range(count):
        # These are the addresses that the load generator's clients declare.
        Http(node).register(f"judged-{client % services}",
                            f"127.{1 + (client >> 16)}.{client >> 8 & 255}.{client & 255}", 8080,
                            metadata=NEVER_EXPIRES)
    with loadgen.staged(node, "follow-config", conns=count) as (_, next_content):
        # Any publish to so many listeners grows the node's buffers.
        Http(node).publish(config.name, "published")
        next_content()
        loadgen.settle(node.pid)
        before = cost_of(node)
        change = config.roll_out("candidate", percent(50, HOUR_S))
        judged = change.bakes(1)["rollout"]["evidence"]
        counted = (judged["selected"] + judged["control"], judged["serviceCount"])
        assert counted == (count, services), f"the readers and services are {counted}"
        loadgen.settle(node.pid)
        during = cost_of(node)
        change.act("abort")
    name = f"judging {count:,} readers in {services:,} services"
    yield Row(f"{name}, CPU", during.core_percent - before.core_percent, "% of a core",
              CORE_PERCENT_MAX, note=f"{before.core_percent:.1f}% without the rollout")
    yield Row(f"{name}, allocated", during.allocated_mib - before.allocated_mib, "MiB", MIB_MAX,
              note=f"{before.allocated_mib:.0f} MiB without the rollout")
    yield Row(f"{name}, resident", during.resident_mib - before.resident_mib, "MiB", MIB_MAX,
              note=f"{before.resident_mib:.0f} MiB without the rollout")


def main() -> int:
    parser = parser_for("--rollback", __doc__)
    parser.add_argument("--listeners", type=int, default=10_000, help="default 10000")
    parser.add_argument("--rounds", type=int, default=3, help="default 3")
    options = parser.parse_args()
    if not (1 <= options.listeners <= 40_000 and 1 <= options.rounds <= 20):
        parser.error("--listeners is from 1 to 40000, --rounds from 1 to 20")
    sizes = vars(options) | {"files": raise_file_limit()}
    loadgen.build()
    rows: list[Row] = []
    failures: list[str] = []
    # Where open files are few, the ports share them.
    limits = {"server.http.max-connections": 100,
              "server.grpc.max-connections": options.listeners + 100}
    with Muster("bench-rollback", limits) as node:
        for measure in (detection, judging, delivery):
            collect(rows, failures, measure.__name__, measure, node, sizes)
    return report(rows, failures, sizes)


if __name__ == "__main__":
    sys.exit(main())
