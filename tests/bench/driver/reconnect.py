"""Many SDKs on three nodes, one of which is killed: how soon all of them are served again."""

import time
from collections.abc import Generator, Iterator
from contextlib import ExitStack, closing

from . import loadgen
from .clusters import MusterCluster, RnacosCluster, balanced
from .resources import MIB, SPARE_FILES, Row, Sizes


def kill_one(cluster: MusterCluster | RnacosCluster, sizes: Sizes) -> Generator[Row, None, float]:
    """Returns the seconds until every client had repeated its requests and every subscriber had
    all instances for good. If that never happened, it returns the time that was observed."""
    clients = min(sizes["sdks"], sizes["files"] - SPARE_FILES)
    name, limit = f"reconnect {cluster.name}", 0 if cluster.name == "muster" else None
    with loadgen.staged(cluster, "reconnect", conns=clients,
                        seconds=sizes["watch-seconds"]) as (_, next_stage):
        loadgen.settle(*cluster.pids(), within_s=5)
        yield Row(f"{name} memory of a node before", cluster.servers[0].rss_bytes() / MIB, "MiB",
                  note=f"{clients:,} clients with 10 instances and 10 subscriptions each")
        before = next_stage()
        killed_at = time.time()
        cluster.servers[-1].process.kill()
        after = next_stage()
        observed = time.time() - killed_at
    if not after.get("lost_connections"):
        raise RuntimeError(f"no client of {cluster.name} lost its connection")
    unserved = after["disconnected"] + after["incomplete"]
    took = observed if unserved else after["served_at"] - killed_at
    note = f"{after['lost_connections']:,} connections were lost"
    if not after["disconnected"]:
        note += f", and were all restored after {after['reconnected_at'] - killed_at:.2f} s"
    yield Row(f"{name} {'NOT served after' if unserved else 'all served again after'}", took, "s",
              note=note)
    yield Row(f"{name} never served again", unserved, "", limit,
              note=f"{after['disconnected']:,} clients and {after['incomplete']:,} subscriptions; "
                   f"{before['incomplete']:,} subscriptions were incomplete before the kill")
    yield Row(f"{name} pushes without a live instance", after.get("incomplete_lists", 0), "pushes",
              limit, note=f"of {after.get('lists', 0):,} pushes and subscribe responses "
                          f"in {observed:.0f} s")
    return took


def reconnect(sizes: Sizes, _: str) -> Iterator[Row]:
    with ExitStack() as stack:
        ours = yield from kill_one(balanced(stack), sizes)
    if RnacosCluster.available():
        with closing(RnacosCluster()) as peer:
            theirs = yield from kill_one(peer.start(), sizes)
        yield Row("reconnect time / r-nacos", ours / theirs, "x", 1 / 3)
