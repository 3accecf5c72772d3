"""Up to three times the load that a node can serve: what it still serves, and how it recovers."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass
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


@dataclass
class Burst:
    run: Figure
    peak: float

    @property
    def useful_share(self) -> float:
        return float(self.run["rps"]) / self.peak


def median_of(bursts: list[Burst]) -> Burst:
    return sorted(bursts, key=lambda burst: burst.useful_share)[(len(bursts) - 1) // 2]


def mix_rows(name: str, bursts: list[Burst], seconds: float) -> Iterator[Row]:
    goal = 0.8 if name == "overload" else 0.7
    median = median_of(bursts)
    run, peak, counts = median.run, median.peak, median.run["values"]
    shares = ", ".join(f"{burst.useful_share:.2f}" for burst in bursts)
    offered, refused = counts["offered"], counts["refused"]
    yield Row(f"{name} peak", peak, "/s", note="the mean of the runs before and after the burst")
    yield Row(f"{name} offered / peak", offered / seconds / peak, "x", 0.95 * FACTOR,
              at_least=True, note="a lower value means that the generator fell behind")
    yield Row(f"{name} useful throughput / peak", median.useful_share, "x", goal, at_least=True,
              note=f"the median of {shares}; {run['rps']:,.0f}/s; "
                   f"p99 of successes {run['p99_us'] / 1000:.0f} ms")
    yield Row(f"{name} refused", 100 * refused / offered, "%", note=run.get("last_error", "")[:160])
    yield Row(f"{name} timed out", 100 * (offered - refused - run["done"]) / offered, "%",
              note=f"of {offered:,} calls; HTTP/2 limits held back {counts['unsent']:,}, and "
                   f"{counts['lost_connections']} connections were lost")
    recovery_s = max(burst.run["values"]["recovery_s"] for burst in bursts)
    yield Row(f"{name} time to recover", recovery_s, "s", 3,
              note=f"the slowest round; observed for {seconds:.0f} s, at {NORMAL} of the peak")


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


def below_clients(stack: ExitStack) -> list[Muster]:
    """Starts three nodes at a low priority. A starved generator would make its own calls late."""
    nodes: list[Muster] = balanced(stack).nodes
    for node in nodes:
        for thread in Path(f"/proc/{node.pid}/task").iterdir():
            with suppress(ProcessLookupError):
                os.setpriority(os.PRIO_PROCESS, int(thread.name), 10)
    return nodes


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


@dataclass
class Mix:
    """Runs the mix against one node.

    Every publish adds history, so compactions grow and the peak falls from run to run. Offered
    load is therefore judged against the mean of the peaks before and after it.
    """

    target: Through
    pids: list[int]
    seconds: float
    in_flight: int = 0
    peak: float = 0

    def run(self, settle_s: float, **load: float) -> Figure:
        figure: Figure = loadgen.run(self.target, "mix", keys=CONFIGS, groups=GROUPS, **load)
        loadgen.settle(*self.pids, within_s=settle_s)
        return figure

    def saturate(self, calls: int, seconds: float) -> float:
        figure = self.run(1, conns=PEAK_CONNECTIONS, count=calls, seconds=seconds)
        if not figure["rps"]:
            raise RuntimeError(f"no call of the mix succeeded: {figure.get('last_error')}")
        return float(figure["rps"])

    def find_peak(self) -> None:
        self.in_flight = max(IN_FLIGHT, key=lambda calls: self.saturate(calls, self.seconds / 4))
        # A shorter run than the others could fall between two compactions.
        self.peak = self.saturate(self.in_flight, self.seconds)

    def mean_peak(self) -> float:
        """Measures the peak again, and returns its mean with the previous one."""
        earlier, self.peak = self.peak, self.saturate(self.in_flight, self.seconds)
        return (earlier + self.peak) / 2

    def offer(self, factor: float, then: float = 0) -> Figure:
        # Pushes about unhealthy instances can be queued behind the load.
        return self.run(10, conns=CONNECTIONS, retries=JAVA_RETRIES, rate=factor * self.peak,
                        then=then * self.peak, seconds=self.seconds)


def overload(sizes: Sizes, name: str) -> Iterator[Row]:
    """As cluster-overload it loads one node of three, because only a cluster has elections."""
    with ExitStack() as stack:
        nodes = below_clients(stack) if name == "cluster-overload" else [on_own_cores(stack)]
        target, pids = Through(nodes[:1]), [node.pid for node in nodes]
        mix = Mix(target, pids, sizes["overload-seconds"])

        def terms() -> float:
            return sum(metric(node, "muster_raft_term") for node in nodes) / len(nodes)
        checked(loadgen.run(target, "fill-configs", keys=CONFIGS, groups=GROUPS), "fill-configs")
        checked(loadgen.run(target, "fill-instances", keys=BEATING_INSTANCES), "fill-instances")
        take_beats = stack.enter_context(
            loadgen.staged(target, "heartbeats", keys=BEATING_INSTANCES))[1]
        sdks = RegisteredSdks(stack, nodes[0])
        mix.find_peak()
        terms_before = terms()
        take_peak_memory(pids[0])
        normal = mix.offer(NORMAL)
        normal_memory = take_peak_memory(pids[0])
        useful = {NORMAL: normal["rps"] / mix.mean_peak()}
        take_peak_memory(pids[0])
        take_beats()
        first = mix.offer(FACTOR, then=NORMAL)
        beats, burst_memory = take_beats(), take_peak_memory(pids[0])
        bursts = [Burst(first, mix.mean_peak())]
        # Even without a burst, the peak varies by a quarter from one run to the next.
        bursts += [Burst(mix.offer(FACTOR, then=NORMAL), mix.mean_peak())
                   for _ in range(1, sizes["rounds"])]
        useful[FACTOR] = median_of(bursts).useful_share
        yield from mix_rows(name, bursts, mix.seconds)
        rates = {factor: mix.offer(factor)["rps"] for factor in FACTORS_BETWEEN}
        peak = mix.mean_peak()
        useful |= {factor: rate / peak for factor, rate in rates.items()}
        draw_throughput(name, dict(sorted(useful.items())))
        yield Row(f"{name} useful throughput at the peak / peak", useful[1], "x")
        yield Row(f"{name} useful throughput at twice the peak / peak", useful[2], "x")
        yield Row(f"{name} memory / at normal load", burst_memory / normal_memory, "x", 1.5)
        yield from heartbeat_rows(name, beats)
        yield from sdks.rows(name)
        if len(nodes) > 1:
            yield Row(f"{name} elections", terms() - terms_before, "terms", 0)
