"""MemQuorum's set and get beside Redis: one node each, both sync before they answer."""

import contextlib
import sys
from collections.abc import Iterator

from harness.support.api_nodes import nodes

from .peers import Process
from .resources import Row
from .shared_port import Side, Sizes, bench, median, note_of

KEYS = 10_000
# Redis' work, Muster's work, and the target for their ratio.
WORKS = (("set", "set", 1.0), ("set", "grpc-set", 1.0), ("get", "get", 0.8))


class Redis(Process):
    def start(self) -> Side:
        self._launch(["redis-server", "--bind", "127.0.0.1", "--port", str(self.port),
                      "--appendonly", "yes", "--appendfsync", "always", "--save", ""])
        return Side("redis", self.port, self._process.pid)


def measure(sizes: Sizes) -> Iterator[Row]:
    with (nodes(1, {"memquorum.enabled": "true"}, name="bench-memory") as (node,),
          contextlib.closing(Redis("redis")) as redis):
        muster, peer = Side("memory", node.http_port, node.server.pid), redis.start()
        for side in (muster, peer):
            side.load(f"{side.name}-set", keys=KEYS, count=KEYS)
        load = {"keys": KEYS, "conns": sizes["connections"], "seconds": sizes["seconds"],
                "grpc": f"127.0.0.1:{node.grpc_port}"}
        for command, work, target in WORKS:
            rounds = [(muster.load(f"memory-{work}", **load), peer.load(f"redis-{command}", **load))
                      for _ in range(sizes["rounds"])]
            ours, theirs = (median(list(own)) for own in zip(*rounds, strict=True))
            yield Row(f"{work} muster", ours["rps"], "/s", note=note_of(ours))
            yield Row(f"{work} redis", theirs["rps"], "/s", note=note_of(theirs))
            yield Row(f"{work} / redis", ours["rps"] / theirs["rps"], "x", target, at_least=True)


if __name__ == "__main__":
    sys.exit(bench("--memory", __doc__, measure))
