"""The resident memory of an ephemeral instance, with its share of a service of ten."""

import statistics
from collections.abc import Iterator
from contextlib import ExitStack, closing

from .clusters import CONSUL
from .million import INSTANCES_PER_SERVICE, hold_instances
from .peers import Muster
from .resources import Row, Sizes

# What the load generator registers, and the goal in bytes.
SHAPES = {"plain": ("no metadata", 850), "pods": ("an address each", None),
          "dubbo": ("15 metadata entries", 1250)}
CONSUL_ADDS_MAX = 300


def bytes_per_instance(sizes: Sizes, shape: str, has_consul: bool) -> float:
    services = sizes["measured-services"]
    grown = []
    for _ in range(sizes["rounds"]):
        with ExitStack() as stack:
            node = stack.enter_context(closing(Muster(settings=CONSUL if has_consul else None)))
            grown.append(hold_instances(stack, node.start(), services, shape))
    return float(statistics.median(grown) / (services * INSTANCES_PER_SERVICE))


def instance_memory(sizes: Sizes, _: str) -> Iterator[Row]:
    for shape, (what, goal) in SHAPES.items():
        alone = bytes_per_instance(sizes, shape, has_consul=False)
        yield Row(f"instance with {what}", alone, "bytes", goal)
        yield Row(f"instance with {what}, added by Consul",
                  bytes_per_instance(sizes, shape, has_consul=True) - alone, "bytes",
                  CONSUL_ADDS_MAX)
