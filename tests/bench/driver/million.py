"""One node with a million instances and half a million configs: memory, rates and a restart."""

import statistics
import time
from collections.abc import Generator, Iterator
from contextlib import ExitStack

from harness.support.server import answers, wait_until

from . import loadgen
from .clusters import GROUPS, Through
from .peers import Muster, NacosPeer, Rnacos
from .resources import MIB, Row, Sizes, checked, fresh

INSTANCES_PER_SERVICE = 10
CONFIGS_PER_SERVICE = 5
SMALL_DIVISOR = 100
ROUND_S_MAX = 1.5
RESTART_WITHIN_S = 180
# The timed restart ends when this many services and configs have been read.
SAMPLE = 100
WORKS = {"config reads": "http-get", "instance lists": "http-list", "registrations": "grpc-churn"}


def missing_instances(node: NacosPeer | Through, services: int, listed: int) -> int:
    return loadgen.run(node, "count-instances", services=services, count=listed).get("missing", 0)


def hold_instances(stack: ExitStack, node: NacosPeer, services: int, shape: str = "plain") -> int:
    """Returns the growth of the resident memory, before any list has been requested."""
    loadgen.settle(node.pid)
    before = node.rss_bytes()
    stack.enter_context(loadgen.held(node, "hold-services", services=services, shape=shape))
    loadgen.settle(node.pid, within_s=5)
    grown = node.rss_bytes() - before
    if missing := missing_instances(node, services, services):
        raise RuntimeError(f"{node.name} does not list {missing:,} of the instances")
    return grown


def fill_configs(node: Muster, services: int) -> None:
    checked(loadgen.run(node, "fill-configs", keys=services * CONFIGS_PER_SERVICE, groups=GROUPS,
                        conns=256), "fill-configs")
    loadgen.settle(node.pid)


def memory_row(node: NacosPeer, grown: int, services: int) -> Row:
    instances = services * INSTANCES_PER_SERVICE
    return Row(f"million {node.name} memory for instances", grown / MIB, "MiB",
               note=f"{instances:,} in {services:,} services, {grown / instances:,.0f} bytes each")


def rate_rows(large: Muster, sizes: Sizes) -> Iterator[Row]:
    """The two nodes take turns, and requests draw their keys from all that a node has."""
    with ExitStack() as stack:
        small = fresh(stack)
        services = {large: sizes["services"], small: sizes["services"] // SMALL_DIVISOR}
        hold_instances(stack, small, services[small])
        fill_configs(small, services[small])
        for what, work in WORKS.items():
            runs: dict[Muster, list[dict[str, float]]] = {large: [], small: []}
            for node in [large, small] * sizes["rounds"]:
                runs[node].append(checked(loadgen.run(
                    node, work, services=services[node], keys=services[node] * CONFIGS_PER_SERVICE,
                    groups=GROUPS, seconds=min(sizes["seconds"], ROUND_S_MAX), pid=node.pid), work))
            many, few = ({key: statistics.median(run[key] for run in own)
                          for key in ("rps", "cpu_us")} for own in runs.values())
            yield Row(f"million {what}, relative to 1 %", many["rps"] / few["rps"], "x", 0.8,
                      at_least=True,
                      note=f"{many['rps']:,.0f} and {few['rps']:,.0f}/s, "
                           f"{many['cpu_us']:.0f} and {few['cpu_us']:.0f} µs of CPU")


def is_ready(node: Muster) -> bool:
    assert node.running(), f"the node ended during its start:\n{node.log_tail()}"
    return answers(node.url("/health/ready", context=""))


def restart_rows(node: Muster, services: int) -> Iterator[Row]:
    """The clients do not return, so the node has to serve the instances from its journal."""
    begun = time.monotonic()
    node.stop(RESTART_WITHIN_S)
    stopped = time.monotonic()
    node.start(wait=False)
    wait_until(lambda: is_ready(node), RESTART_WITHIN_S, "the node is ready again")
    ready = time.monotonic()
    missing = missing_instances(node, services, SAMPLE)
    checked(loadgen.run(node, "http-get", keys=SAMPLE, count=SAMPLE, groups=GROUPS), "http-get")
    yield Row("million restart", time.monotonic() - begun, "s", 10,
              note=f"{stopped - begun:.1f} s to stop, {ready - stopped:.1f} s to become ready")
    yield Row("million instances missing after the restart",
              max(missing, missing_instances(node, services, services)), "instances", 0)
    reads = loadgen.run(node, "http-get", keys=services * CONFIGS_PER_SERVICE, groups=GROUPS,
                        seconds=1)
    yield Row("million failed config reads after the restart", reads["errors"], "reads", 0,
              note=f"{reads['done']:,} random reads succeeded")


def measure_muster(sizes: Sizes) -> Generator[Row, None, int]:
    """Returns the memory for the instances."""
    services = sizes["services"]
    with ExitStack() as stack:
        node = fresh(stack)
        grown = hold_instances(stack, node, services)
        yield memory_row(node, grown, services)
        fill_configs(node, services)
        filled = node.rss_bytes()
        yield from rate_rows(node, sizes)
        yield Row("million memory in total", max(filled, node.rss_bytes()) / MIB, "MiB", 2048,
                  note=f"with {services * CONFIGS_PER_SERVICE:,} configs; {filled / MIB:,.0f} MiB "
                       "before the rates were measured")
        yield from restart_rows(node, services)
    return grown


def million(sizes: Sizes, _: str) -> Iterator[Row]:
    ours = yield from measure_muster(sizes)
    if Rnacos.available():
        with ExitStack() as stack:
            peer = fresh(stack, Rnacos)
            theirs = hold_instances(stack, peer, sizes["services"])
        yield memory_row(peer, theirs, sizes["services"])
        yield Row("million memory for instances / r-nacos", ours / theirs, "x", 0.8)
