"""What the benches of Conflux and MemQuorum have in common."""

import statistics
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from . import loadgen
from .main import collect, parser_for, report
from .resources import Figure, Row, Sizes, raise_file_limit


@dataclass(frozen=True)
class Side:
    name: str
    port: int
    pid: int

    def loadgen_addresses(self) -> list[str]:
        return ["-http", f"127.0.0.1:{self.port}"]

    def load(self, work: str, **members: object) -> Figure:
        """The generator's result, with the server's CPU for each request."""
        before = loadgen.cpu_seconds(self.pid)
        figure = loadgen.run(self, work, **members)
        assert not figure["errors"], f"{work}: {figure['errors']} x {figure['last_error']}"
        assert figure["done"], f"{work}: nothing was answered in that time"
        return figure | {"cpu_us": (loadgen.cpu_seconds(self.pid) - before) * 1e6 / figure["done"]}


def median(rounds: list[Figure]) -> Figure:
    middle = statistics.median_low(each["rps"] for each in rounds)
    return next(each for each in rounds if each["rps"] == middle)


def note_of(figure: Figure) -> str:
    return (f"p50 {figure['p50_us'] / 1000:.2f} ms, p99 {figure['p99_us'] / 1000:.2f} ms, "
            f"{figure['cpu_us']:.0f} µs of CPU")


def bench(switch: str, about: str | None, measure: Callable[[Sizes], Iterator[Row]]) -> int:
    parser = parser_for(switch, about)
    parser.add_argument("--rounds", type=int, default=3, help="default 3; medians are shown")
    parser.add_argument("--seconds", type=float, default=2, help="of each round, default 2")
    parser.add_argument("--connections", type=int, default=64, help="default 64")
    sizes = vars(parser.parse_args()) | {"files": raise_file_limit()}
    loadgen.build()
    rows: list[Row] = []
    failures: list[str] = []
    collect(rows, failures, switch.removeprefix("--"), measure, sizes)
    return report(rows, failures, sizes)
