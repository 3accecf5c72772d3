"""Twice the load that a node can serve: what it still serves, and how it refuses the rest."""

import os
from collections.abc import Iterator
from contextlib import ExitStack

from harness.support.http_client import metric

from . import loadgen
from .clusters import GROUPS, Through, balanced
from .peers import Muster
from .real_sdks import RegisteredSdks
from .resources import Figure, Row, Sizes, checked, fresh

CONFIGS = 10_000
CONNECTIONS = 500
# The peak is the best of closed loops with this many calls in flight on each connection.
IN_FLIGHT = (4, 16, 32)
BEATING_INSTANCES = 2000
FACTOR = 2


def mix_rows(name: str, peak: Figure, run: Figure, seconds: float) -> Iterator[Row]:
    counts = run["values"]
    offered, refused = counts["offered"], counts["refused"]
    yield Row(f"{name} peak", peak["rps"], "/s", note=f"p99 {peak['p99_us'] / 1000:.0f} ms")
    yield Row(f"{name} offered / peak", offered / seconds / peak["rps"], "x", 0.95 * FACTOR,
              at_least=True, note="a lower value means that the generator fell behind")
    yield Row(f"{name} useful throughput / peak", run["rps"] / peak["rps"], "x", 0.8, at_least=True,
              note=f"{run['rps']:,.0f}/s; p99 of successes {run['p99_us'] / 1000:.0f} ms")
    yield Row(f"{name} refused", 100 * refused / offered, "%", note=run.get("last_error", "")[:160])
    if refused:
        yield Row(f"{name} p99 of refusals", counts["refusal_p99_us"] / 1000, "ms")
    yield Row(f"{name} timed out", 100 * (offered - refused - run["done"]) / offered, "%", 1,
              note=f"of {offered:,} calls; HTTP/2 limits held back {counts['unsent']:,}, and "
                   f"{counts['lost_connections']} connections were lost")


def heartbeat_rows(name: str, beats: Figure) -> Iterator[Row]:
    for kind, load in beats["loads"].items():
        share = 100 * load["done"] / max(1, load["done"] + load["errors"])
        yield Row(f"{name} {kind} succeeded", share, "%", 100, at_least=True,
                  note=load.get("last_error", "")[:160])
        yield Row(f"{name} {kind} p99", load["p99_us"] / 1000, "ms")
    yield Row(f"{name} lists with an unhealthy instance", beats["counted"]["damaged_lists"],
              "pushes", 0, note=f"{BEATING_INSTANCES:,} instances sent heartbeats")


def on_own_cores(stack: ExitStack) -> Muster:
    """Starts a node on half of the cores. Programs that start later run on the others."""
    cores = sorted(os.sched_getaffinity(0))
    half = len(cores) // 2
    if not half:
        raise RuntimeError("the node and its clients need a core each")
    stack.callback(os.sched_setaffinity, 0, cores)
    os.sched_setaffinity(0, cores[:half])
    node: Muster = fresh(stack)
    os.sched_setaffinity(0, cores[half:])
    return node


def overload(sizes: Sizes, name: str) -> Iterator[Row]:
    """As cluster-overload it loads one node of three, because only a cluster has elections."""
    seconds = sizes["overload-seconds"]
    mix = {"conns": CONNECTIONS, "keys": CONFIGS, "groups": GROUPS}
    with ExitStack() as stack:
        nodes = balanced(stack).nodes if name == "cluster-overload" else [on_own_cores(stack)]
        target, pids = Through(nodes[:1]), [node.pid for node in nodes]

        def terms() -> float:
            return sum(metric(node, "muster_raft_term") for node in nodes) / len(nodes)
        checked(loadgen.run(target, "fill-configs", **mix), "fill-configs")
        checked(loadgen.run(target, "fill-instances", keys=BEATING_INSTANCES), "fill-instances")
        take_beats = stack.enter_context(
            loadgen.staged(target, "heartbeats", keys=BEATING_INSTANCES))[1]
        sdks = RegisteredSdks(stack, nodes[0])
        peaks = []
        for calls in IN_FLIGHT:
            peaks.append(loadgen.run(target, "mix", count=calls, seconds=seconds / 4, **mix))
            loadgen.settle(*pids, within_s=1)
        peak = max(peaks, key=lambda each: each["rps"])
        if not peak["rps"]:
            raise RuntimeError(f"no call of the mix succeeded: {peak.get('last_error')}")
        terms_before = terms()
        take_beats()
        run = loadgen.run(target, "mix", rate=FACTOR * peak["rps"], seconds=seconds, **mix)
        # Pushes about unhealthy instances can be queued behind the load.
        loadgen.settle(*pids, within_s=2)
        beats = take_beats()
        yield from mix_rows(name, peak, run, seconds)
        yield from heartbeat_rows(name, beats)
        yield from sdks.rows(name)
        if len(nodes) > 1:
            yield Row(f"{name} elections", terms() - terms_before, "terms", 0)
