"""What a fixed load costs each node as the cluster grows, and the costs that more nodes do not
divide: writes to partition 0, and ephemeral instances."""

import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from harness.support.http_client import metric
from harness.support.server import Server

from . import loadgen
from .clusters import CONSUL, GROUPS, MusterCluster, Through, balanced
from .million import INSTANCES_PER_SERVICE, missing_instances
from .resources import KIB, Row, Sizes, checked

# Nine nodes can serve this rate on two cores.
RATE = 200
LOADS = {"publishes": "http-publish", "partition 0 writes": "consul-put",
         "registrations": "grpc-churn"}
Counters = dict[str, list[float]]


def written_bytes(node: Server) -> int:
    """Returns the bytes of its write calls, which leaves out sockets. The kernel's other counter,
    write_bytes, adds a whole block of the page cache for every small synced write."""
    lines = Path(f"/proc/{node.pid}/io").read_text().splitlines()
    return int(dict(line.split(": ") for line in lines)["wchar"])


def counters(cluster: MusterCluster) -> Counters:
    return {"sent": [metric(node, "muster_peer_bytes_sent_total") for node in cluster.nodes],
            "written": [written_bytes(node) for node in cluster.nodes],
            "entries": [metric(node, "muster_log_entries_total") for node in cluster.nodes],
            "stored": cluster.disk_bytes()}


def per_second(before: list[float], after: list[float], seconds: float) -> list[float]:
    return [(end - start) / seconds for start, end in zip(before, after, strict=True)]


def fixed_load_rows(cluster: MusterCluster, what: str, seconds: float) -> Iterator[Row]:
    """A name that is not in LOADS measures the idle cluster."""
    before = counters(cluster)
    cpu, begun, achieved = cluster.cpu_seconds(), time.monotonic(), ""
    if what in LOADS:
        run = checked(loadgen.run(cluster, LOADS[what], rate=RATE, seconds=seconds, groups=GROUPS,
                                  conns=5 * len(cluster.nodes)), what)
        achieved = f", at {run['rps']:.0f} of {RATE}/s, p99 {run['p99_us'] / 1000:.1f} ms"
    else:
        time.sleep(seconds)
    took = time.monotonic() - begun
    cpu = per_second(cpu, cluster.cpu_seconds(), took)
    rates = {name: per_second(before[name], after, took)
             for name, after in counters(cluster).items()}
    name = f"scaling {what}, {len(cluster.nodes)} nodes"
    yield Row(f"{name}, CPU", 100 * statistics.mean(cpu), "% of a core",
              note=f"busiest {100 * max(cpu):.1f} %{achieved}")
    yield Row(f"{name}, sent", statistics.mean(rates["sent"]) / KIB, "KiB/s",
              note=f"busiest {max(rates['sent']) / KIB:.0f}")
    yield Row(f"{name}, written", statistics.mean(rates["written"]) / KIB, "KiB/s",
              note=f"{statistics.mean(rates['entries']):.0f} log entries/s; the data directory "
                   f"grows by {statistics.mean(rates['stored']) / KIB:.0f} KiB/s")


def leader_row(cluster: MusterCluster, seconds: float) -> Row:
    """This uses a closed loop, because writes are batched near the ceiling."""
    leaders = [node for node in cluster.nodes if metric(node, 'muster_raft_leader{partition="0"}')]
    if len(leaders) != 1:
        raise RuntimeError(f"partition 0 has {len(leaders)} leaders")
    run = checked(loadgen.run(cluster, "consul-put", conns=256, seconds=seconds,
                              pid=leaders[0].pid), "consul-put")
    return Row(f"scaling partition 0 write on its leader, {len(cluster.nodes)} nodes",
               run["cpu_us"], "µs",
               note=f"{1e6 / run['cpu_us']:,.0f} writes per second of its CPU; "
                    f"measured at {run['rps']:,.0f}/s")


def replica_rows(sizes: Sizes) -> Iterator[Row]:
    """One node of three owns all instances, and another one is measured."""
    services, seconds = sizes["replicated-services"], sizes["seconds"]
    instances = services * INSTANCES_PER_SERVICE
    with ExitStack() as stack:
        owner, other, _ = balanced(stack).nodes
        cpu, memory = loadgen.cpu_seconds(other.pid), other.rss_bytes()
        stack.enter_context(loadgen.held(Through([owner]), "hold-services", services=services))
        loadgen.settle(owner.pid, other.pid)
        filled, memory = loadgen.cpu_seconds(other.pid), other.rss_bytes() - memory
        time.sleep(seconds)
        upkeep = (loadgen.cpu_seconds(other.pid) - filled) / seconds
        if missing := missing_instances(Through([other]), services, services):
            raise RuntimeError(f"{missing:,} instances have not reached the other node")
    yield Row("scaling CPU per instance of another node", 1e6 * (filled - cpu) / instances, "µs",
              note=f"holding {instances:,} then takes {100 * upkeep:.1f} % of a core")
    yield Row("scaling memory per instance of another node", memory / instances, "bytes",
              note=f"including its share of {services:,} services")


def scaling(sizes: Sizes, _: str) -> Iterator[Row]:
    seconds = sizes["seconds"]
    for count in sizes["cluster-sizes"]:
        with ExitStack() as stack:
            cluster = balanced(stack, count, CONSUL)
            for what in ("idle", *LOADS):
                yield from fixed_load_rows(cluster, what, seconds)
            yield leader_row(cluster, seconds / 2)
    yield from replica_rows(sizes)
