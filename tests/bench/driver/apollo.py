"""Apollo's API: held notifications, how soon a release ends them, and reads of configs."""

import sys
from collections.abc import Iterator
from dataclasses import dataclass

from apis.apollo.shared import ADMIN_TOKEN
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.http_client import metric
from harness.support.server import wait_until

from . import loadgen
from .apollo_app import create_app
from .resources import Row
from .shared_port import Figure, Side, Sizes, bench, median, note_of

POLLS = 10_000
ALL_WITHIN_MS = 500
ONE_WITHIN_MS = 100
INSTANCES = 1000
# Where open files are few, the ports share them.
SETTINGS = {"apollo.enabled": "true", "apollo.admin-token": ADMIN_TOKEN,
            "shared.max-connections": POLLS + 1000, "server.http.max-connections": 100,
            "server.grpc.max-connections": 100}


@dataclass(frozen=True)
class Across(Side):
    """Releases go to another node than polls."""
    releasing_port: int

    def loadgen_addresses(self) -> list[str]:
        return ["-http", f"127.0.0.1:{self.releasing_port},127.0.0.1:{self.port}"]


def response(name: str, figure: Figure, limit_ms: int) -> Row:
    return Row(f"{name}, p99", figure["p99_us"] / 1000, "ms", limit_ms,
               note=f"p50 {figure['p50_us'] / 1000:.1f} ms")


def measure(sizes: Sizes) -> Iterator[Row]:
    with nodes(1, SETTINGS, name="bench-apollo") as (node,):
        create_app(node)
        side = Side("muster", node.http_port, node.server.pid)
        yield response("a release to one poll",
                       side.load("apollo-polls", conns=1, password=ADMIN_TOKEN), ONE_WITHIN_MS)
        before = node.server.rss_bytes()
        with loadgen.held(side, "apollo-polls", conns=POLLS, held=True,
                          password=ADMIN_TOKEN) as figures:
            wait_until(lambda: metric(node.server, "muster_apollo_held_polls") == POLLS, MAX_WAIT_S,
                       "all polls are held", pause_s=0.5)
            loadgen.wait_until_calm(side.pid)
            grown = node.server.rss_bytes() - before
        yield Row(f"memory for each of {POLLS:,} held polls", grown / POLLS / 1024, "KiB",
                  note="with its connection")
        yield response(f"a release to {POLLS:,} polls", figures[0], ALL_WITHIN_MS)
        figure = median([side.load("apollo-configs", keys=INSTANCES, conns=sizes["connections"],
                                   seconds=sizes["seconds"]) for _ in range(sizes["rounds"])])
        yield Row("reads of /configs", figure["rps"], "/s", note=note_of(figure))
    with nodes(3, SETTINGS, name="bench-apollo-cluster") as three:
        create_app(three[0])
        figures = [Across("muster", node.http_port, node.server.pid, three[at - 1].http_port).load(
            "apollo-polls", conns=1, password=ADMIN_TOKEN) for at, node in enumerate(three)]
        yield response("a release to a poll on another node of three, the slowest pair",
                       max(figures, key=lambda each: each["p99_us"]), ONE_WITHIN_MS)


if __name__ == "__main__":
    sys.exit(bench("--apollo", __doc__, measure))
