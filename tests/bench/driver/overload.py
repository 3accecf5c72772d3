"""Up to three times the load that a node can serve: what it still serves, and how it recovers."""

import os
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from harness.support.http_client import metric
from harness.support.server import ROOT

from . import loadgen
from .charts import draw_lines
from .clusters import GROUPS, Through, balanced
from .peers import Muster
from .real_sdks import RegisteredSdks
from .resources import Figure, Row, Sizes, checked, fresh

CONFIGS = 10_000
CONNECTIONS = 3000
JAVA_RETRIES = 3
# The peak is the best of closed loops with this many calls in flight on each connection.
PEAK_CONNECTIONS = 500
IN_FLIGHT = (4, 16, 32)
BEATING_INSTANCES = 2000
# The offered loads, relative to the peak. The chart shows all of them.
NORMAL, FACTOR = 0.5, 3
FACTORS_BETWEEN = (1, 1.5, 2)


def mix_rows(name: str, peak: Figure, run: Figure, seconds: float) -> Iterator[Row]:
    goal = 0.8 if name == "overload" else 0.7
    counts = run["values"]
    offered, refused = counts["offered"], counts["refused"]
    yield Row(f"{name} peak", peak["rps"], "/s", note=f"p99 {peak['p99_us'] / 1000:.0f} ms")
    yield Row(f"{name} offered / peak", offered / seconds / peak["rps"], "x", 0.95 * FACTOR,
              at_least=True, note="a lower value means that the generator fell behind")
    yield Row(f"{name} useful throughput / peak", run["rps"] / peak["rps"], "x", goal,
              at_least=True,
              note=f"{run['rps']:,.0f}/s; p99 of successes {run['p99_us'] / 1000:.0f} ms")
    yield Row(f"{name} refused", 100 * refused / offered, "%", note=run.get("last_error", "")[:160])
    yield Row(f"{name} timed out", 100 * (offered - refused - run["done"]) / offered, "%",
              note=f"of {offered:,} calls; HTTP/2 limits held back {counts['unsent']:,}, and "
                   f"{counts['lost_connections']} connections were lost")
    yield Row(f"{name} time to recover", counts["recovery_s"], "s", 3,
              note=f"observed for {seconds:.0f} s, at {NORMAL} of the peak")


def heartbeat_rows(name: str, beats: Figure) -> Iterator[Row]:
    for kind, load in beats["loads"].items():
        share = 100 * load["done"] / max(1, load["done"] + load["errors"])
        yield Row(f"{name} {kind} succeeded", share, "%", 100, at_least=True,
                  note=load.get("last_error", "")[:160])
        yield Row(f"{name} {kind} p99", load["p99_us"] / 1000, "ms", 1000)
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


def take_peak_memory(pid: int) -> int:
    """Returns the highest resident memory since the last call, in KiB."""
    status = Path(f"/proc/{pid}/status").read_text()
    Path(f"/proc/{pid}/clear_refs").write_text("5")
    return int(status.split("VmHWM:")[1].split()[0])


def draw_throughput(name: str, useful_by_factor: dict[float, float]) -> None:
    # The axes are logarithmic, so a throughput of zero is drawn as a hundredth.
    measured = [(factor, max(useful, 0.01)) for factor, useful in useful_by_factor.items()]
    ideal = [(factor, min(factor, 1.0)) for factor in useful_by_factor]
    draw_lines(ROOT / f"build/bench/{name}.svg", {"Muster": measured, "ideal": ideal},
               ("Offered load, relative to the peak", "Useful throughput, relative to the peak"))


def overload(sizes: Sizes, name: str) -> Iterator[Row]:
    """As cluster-overload it loads one node of three, because only a cluster has elections."""
    seconds = sizes["overload-seconds"]
    mix = {"keys": CONFIGS, "groups": GROUPS}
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
            peaks.append(loadgen.run(target, "mix", conns=PEAK_CONNECTIONS, count=calls,
                                     seconds=seconds / 4, **mix))
            loadgen.settle(*pids, within_s=1)
        peak = max(peaks, key=lambda each: each["rps"])
        if not peak["rps"]:
            raise RuntimeError(f"no call of the mix succeeded: {peak.get('last_error')}")

        def offer(factor: float, then: float = 0) -> Figure:
            run: Figure = loadgen.run(target, "mix", conns=CONNECTIONS, retries=JAVA_RETRIES,
                                      rate=factor * peak["rps"], then=then * peak["rps"],
                                      seconds=seconds, **mix)
            # Pushes about unhealthy instances can be queued behind the load.
            loadgen.settle(*pids, within_s=10)
            return run
        terms_before = terms()
        take_peak_memory(pids[0])
        runs: dict[float, Figure] = {NORMAL: offer(NORMAL)}
        normal_memory = take_peak_memory(pids[0])
        runs |= {factor: offer(factor) for factor in FACTORS_BETWEEN}
        take_beats()
        runs[FACTOR] = offer(FACTOR, then=NORMAL)
        beats = take_beats()
        useful = {factor: run["rps"] / peak["rps"] for factor, run in runs.items()}
        draw_throughput(name, useful)
        yield from mix_rows(name, peak, runs[FACTOR], seconds)
        yield Row(f"{name} useful throughput at twice the peak / peak", useful[2], "x")
        yield Row(f"{name} memory / at normal load", take_peak_memory(pids[0]) / normal_memory,
                  "x", 1.5)
        yield from heartbeat_rows(name, beats)
        yield from sdks.rows(name)
        if len(nodes) > 1:
            yield Row(f"{name} elections", terms() - terms_before, "terms", 0)
