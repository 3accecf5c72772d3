"""xDS beside go-control-plane: how soon a change reaches all streams, and what a stream costs."""

import contextlib
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from clients.support import packages
from harness.support.server import SDK_OFFSET, free_port

from . import loadgen
from .peers import HERE, Muster, Process
from .resources import Row
from .shared_port import Figure, Sizes, bench

STREAMS, SERVICES = 1_000, 5_000
CHANGES_PER_ROUND = 4
# The name, the generator's work, and how many further services a stream has; 0 is all.
CASES = (("delta", "xds-delta", 0), ("state of the world", "xds-sotw", 0),
         ("10 services each", "xds-sotw", 9))


class MusterXds(Muster):
    def __init__(self) -> None:
        self._xds_port = free_port()
        super().__init__(settings={"xds.enabled": "true", "xds.port": self._xds_port})

    def loadgen_addresses(self) -> list[str]:
        return ["-http", self.address, "-grpc", f"127.0.0.1:{self._xds_port}"]


class GoControlPlane(Process):
    def __init__(self) -> None:
        super().__init__("go-control-plane")

    def start(self) -> None:
        program = packages.go_program("xds-peer", HERE / "peers/xds")
        self._launch([program, *self.loadgen_addresses()])

    @property
    def pid(self) -> int:
        return self._process.pid

    def loadgen_addresses(self) -> list[str]:
        return ["-http", f"127.0.0.1:{self.port}", "-grpc", f"127.0.0.1:{self.port + SDK_OFFSET}"]

    def rss_bytes(self) -> int:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/collect-garbage", timeout=60):
            pages = Path(f"/proc/{self.pid}/statm").read_text().split()[1]
        return int(pages) * 4096


def measure_one(server: MusterXds | GoControlPlane, work: str, others: int, sizes: Sizes) -> Figure:
    with contextlib.closing(server):
        server.start()
        loadgen.run(server, "xds-fill", keys=SERVICES)
        loadgen.wait_until_calm(server.pid)
        before = server.rss_bytes()
        with loadgen.held(server, work, conns=STREAMS, keys=SERVICES, count=others, pid=server.pid,
                          rounds=CHANGES_PER_ROUND * sizes["rounds"]) as figures:
            loadgen.wait_until_calm(server.pid)
            grown = server.rss_bytes() - before
    return {**figures[0], "kib": grown / STREAMS / 1024, "p99_ms": figures[0]["p99_us"] / 1000}


def measure(sizes: Sizes) -> Iterator[Row]:
    for name, work, others in CASES:
        own, peer = (measure_one(kind(), work, others, sizes)
                     for kind in (MusterXds, GoControlPlane))
        for what, key, unit, limit in (("p99 of a change", "p99_ms", "ms", 1 / 2),
                                       ("memory per stream", "kib", "KiB", 1 / 3),
                                       ("CPU per change and stream", "push_cpu_us", "µs", None),
                                       ("time to load all streams", "seconds", "s", None)):
            yield Row(f"{name}: {what}, Muster / peer", own[key] / peer[key], "x",
                      None if others else limit, note=f"{own[key]:.1f} and {peer[key]:.1f} {unit}")


if __name__ == "__main__":
    sys.exit(bench("--xds", __doc__, measure))
