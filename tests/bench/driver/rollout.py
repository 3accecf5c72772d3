"""A rolling deployment of one large service, and its effect on other services."""

import time
from collections.abc import Iterator
from contextlib import ExitStack

from . import loadgen
from .resources import MIB, Figure, Row, Sizes, checked, fresh

INSTANCES_PER_SUBSCRIBER = 5
REPLACEMENTS_PER_S = 250
# One push for every ten changes or fewer counts as coalescing.
PUSHES_PER_CHANGE_MAX = 0.1


def bystander_rows(before: Figure, during: Figure) -> Iterator[Row]:
    for name, loaded in during["loads"].items():
        calm = checked(before["loads"][name], name)
        yield Row(f"rollout p99 of other services, {name}", loaded["p99_us"] / calm["p99_us"], "x",
                  2, note=f"{calm['p99_us'] / 1000:.2f} ms before, {loaded['p99_us'] / 1000:.2f} "
                          f"ms during the rollout, {loaded['done']:,} samples")
    failed = [each for each in during["loads"].values() if each["errors"]]
    yield Row("rollout failures of other services", sum(each["errors"] for each in failed),
              "requests", 0, note="; ".join(each["last_error"] for each in failed))


def rollout(sizes: Sizes, _: str) -> Iterator[Row]:
    """Providers, subscribers and bystanders are separate processes, so that the generator's work
    on large pushes is not counted as the latency of the others."""
    instances = sizes["rollout-instances"]
    subscribers, changes = instances // INSTANCES_PER_SUBSCRIBER, 2 * instances
    with ExitStack() as stack:
        node = fresh(stack)
        replace_all = stack.enter_context(loadgen.staged(
            node, "rollout-providers", keys=instances, rate=REPLACEMENTS_PER_S))[1]
        take_pushes = stack.enter_context(loadgen.staged(
            node, "rollout-subscribers", keys=instances, conns=subscribers))[1]
        loadgen.settle(node.pid)
        take_latencies = stack.enter_context(loadgen.staged(node, "bystanders"))[1]
        time.sleep(2 * sizes["seconds"])
        take_pushes()
        before, cpu = take_latencies(), loadgen.cpu_seconds(node.pid)
        replaced = replace_all()
        pushed = take_pushes()
        ended_at = time.time() if pushed["outdated"] else pushed["final_at"]
        during, cpu = take_latencies(), loadgen.cpu_seconds(node.pid) - cpu
        memory = node.rss_bytes()
    each = pushed["pushes"] / subscribers
    yield Row("rollout duration", replaced["seconds"], "s",
              note=f"{instances:,} instances, planned for {instances / REPLACEMENTS_PER_S:.0f} s; "
                   f"the node used {cpu:.1f} s of CPU and ended with {memory / MIB:,.0f} MiB")
    yield Row("rollout pushes per subscriber and change", each / changes, "x",
              PUSHES_PER_CHANGE_MAX, note=f"{each:.1f} pushes for {changes:,} changes")
    yield Row("rollout bytes pushed", pushed["bytes"] / MIB, "MiB",
              note=f"to {subscribers:,} subscribers")
    yield Row("rollout final list after the last change", ended_at - replaced["ended_at"], "s")
    yield Row("rollout subscribers without the final list", pushed["outdated"], "subscribers", 0)
    yield Row("rollout subscribers disconnected", pushed["lost_connections"], "times", 0)
    yield from bystander_rows(before, during)
