"""What the same config reads and listens cost each node as the cluster grows."""

import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack

from . import loadgen
from .clusters import MusterCluster, balanced
from .resources import Row, Sizes, checked

# All configs are in one group, as with DEFAULT_GROUP, so three nodes have them.
KEYS, VALUE_BYTES = 1000, 4096
# Each cluster size divides this evenly.
CLIENTS = 54
WORKS = {"reads": "grpc-query", "listens": "grpc-listen"}
# Nine nodes can serve this on two cores.
RATE = 10_000
# Of the CPU time per node, relative to three nodes.
TARGETS = {6: 0.65, 9: 0.45}


def cost(cluster: MusterCluster, work: str, seconds: float) -> tuple[float, float]:
    """Returns the mean CPU time of a node in µs and the bytes between nodes, for one request.
    The cost of the idle cluster is subtracted."""
    def spent(run: bool) -> tuple[float, float, float, int]:
        cpu, begun = statistics.mean(cluster.cpu_seconds()), time.monotonic()
        sent, done = cluster.counted("muster_peer_bytes_sent_total"), 0
        if run:
            done = checked(loadgen.run(cluster, work, conns=CLIENTS, keys=KEYS, value=VALUE_BYTES,
                                       rate=RATE, seconds=seconds), work)["done"]
        else:
            time.sleep(seconds / 4)
        sent = cluster.counted("muster_peer_bytes_sent_total") - sent
        return statistics.mean(cluster.cpu_seconds()) - cpu, sent, time.monotonic() - begun, done

    idle_cpu, idle_sent, idle_s, _ = spent(False)
    cpu, sent, took, done = spent(True)
    return (1e6 * (cpu - idle_cpu * took / idle_s) / done,
            max(0.0, sent - idle_sent * took / idle_s) / done)


def config_scaling(sizes: Sizes, _: str) -> Iterator[Row]:
    """The clusters run side by side and take turns, so that all see the same machine."""
    with ExitStack() as stack:
        clusters = {count: balanced(stack, count) for count in sizes["config-cluster-sizes"]}
        for cluster in clusters.values():
            checked(loadgen.run(cluster, "fill-configs", keys=KEYS, value=VALUE_BYTES), "filling")
            checked(loadgen.run(cluster, "grpc-listen", conns=CLIENTS, keys=KEYS,
                                value=VALUE_BYTES, seconds=2), "warming up")
        for what, work in WORKS.items():
            rounds = [{count: cost(cluster, work, sizes["seconds"])
                       for count, cluster in clusters.items()} for _ in range(sizes["rounds"])]
            for count in clusters:
                cpu, sent = (statistics.median(each[count][i] for each in rounds) for i in (0, 1))
                yield Row(f"config {what}, CPU per node of {count}", cpu, "µs",
                          note=f"{1e6 / cpu:,.0f} requests/s with one core per node; "
                               f"{sent:,.0f} bytes between nodes per request")
            for count in clusters.keys() & TARGETS.keys():
                yield Row(f"config {what}, CPU per node of {count} / of 3",
                          statistics.median(each[count][0] / each[3][0] for each in rounds),
                          "x", TARGETS[count])
