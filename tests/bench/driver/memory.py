"""MemQuorum's set and get by HTTP beside Redis: one node each, both sync before they answer."""

import contextlib
import sys
from collections.abc import Iterator

from support.api_nodes import nodes

from .peers import Process
from .resources import Row
from .shared_port import Figure, Side, Sizes, bench, median, note_of

KEYS = 10_000
TARGETS = {"set": 1.0, "get": 0.8}


class Redis(Process):
    def start(self) -> Side:
        self._launch(["redis-server", "--bind", "127.0.0.1", "--port", str(self.port),
                      "--appendonly", "yes", "--appendfsync", "always", "--save", ""])
        return Side("redis", self.port, self._process.pid)


def measure(sizes: Sizes) -> Iterator[Row]:
    with (nodes(1, {"memquorum.enabled": "true"}, name="bench-memory") as (node,),
          contextlib.closing(Redis("redis")) as redis):
        sides = [Side("memory", node.http_port, node.server.pid), redis.start()]
        for side in sides:
            side.load(f"{side.name}-set", keys=KEYS, count=KEYS)
        for work, target in TARGETS.items():
            rounds: dict[Side, list[Figure]] = {side: [] for side in sides}
            for side in sides * sizes["rounds"]:
                rounds[side].append(side.load(f"{side.name}-{work}", keys=KEYS,
                                              conns=sizes["connections"], seconds=sizes["seconds"]))
            ours, theirs = map(median, rounds.values())
            yield Row(f"{work} muster", ours["rps"], "/s", note=note_of(ours))
            yield Row(f"{work} redis", theirs["rps"], "/s", note=note_of(theirs))
            yield Row(f"{work} / redis", ours["rps"] / theirs["rps"], "x", target, at_least=True)


if __name__ == "__main__":
    sys.exit(bench("--memory", __doc__, measure))
