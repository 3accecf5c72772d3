"""Conflux' own targets, on one node: reads, writes, and watchers by server-sent events."""

import sys
from collections.abc import Iterator

from harness.support.api_nodes import nodes

from .resources import Row
from .shared_port import Side, Sizes, bench, median, note_of

CONFIGS = 1000
RATES = {"fetch": 5000, "publish": 2000}
WATCHERS = (1, 1000, 5000)
WITHIN_MS = 100
# Where open files are few, the ports share them; those of gRPC need none here.
SETTINGS = {"conflux.enabled": "true", "server.grpc.max-connections": 100}


def measure(sizes: Sizes) -> Iterator[Row]:
    with nodes(1, SETTINGS, name="bench-conflux") as (node,):
        side = Side("muster", node.http_port, node.server.pid)
        # Before the writes, whose copying into configs of Nacos goes on after them.
        for count in WATCHERS:
            result = side.load("conflux-watch", conns=count)
            yield Row(f"one change to {count:,} watchers, p99", result["p99_us"] / 1000, "ms",
                      WITHIN_MS, note=f"p50 {result['p50_us'] / 1000:.1f} ms")
        side.load("conflux-publish", keys=CONFIGS, count=CONFIGS)
        for work, target in RATES.items():
            figure = median([side.load(f"conflux-{work}", keys=CONFIGS, conns=sizes["connections"],
                                       seconds=sizes["seconds"]) for _ in range(sizes["rounds"])])
            yield Row(work, figure["rps"], "/s", target, at_least=True, note=note_of(figure))
            if work == "fetch":
                yield Row("fetch, p99", figure["p99_us"] / 1000, "ms", WITHIN_MS)


if __name__ == "__main__":
    sys.exit(bench("--conflux", __doc__, measure))
