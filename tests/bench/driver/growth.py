"""The server's CPU time for one more write, lookup and removal of each kind of record, at several
sizes. The ratio of the largest size to the smallest shows whether a cost grows."""

import contextlib
import fnmatch
import sys
import time
from collections.abc import Iterator

from harness.support.assertions import in_parallel

from .growth_client import Client, Node, started_node
from .growth_kinds import KINDS, Kind, Operation
from .loadgen import cpu_seconds, wait_until_calm
from .main import collect, parser_for, report
from .resources import Row

RATIO_MAX = 3
FILLERS = 16
# Longer than the pauses after which the server merges, mirrors or journals a change.
FOLLOW_UP_S = 0.25
IDLE_SHARE = 0.05
IDLE_WITHIN_S = 20


def wait_until_idle(node: Node) -> None:
    """Gives up in the end: work that never stops is a cost of what is stored, and is measured."""
    with contextlib.suppress(AssertionError):
        wait_until_calm(node.pid, within_s=IDLE_WITHIN_S, period_s=FOLLOW_UP_S, share=IDLE_SHARE)


def fill(node: Node, kind: Kind, numbers: range) -> None:
    count = 1 if kind.serial else FILLERS

    def write_share(first: int) -> None:
        with contextlib.closing(Client(node)) as client:
            for number in numbers[first::count]:
                kind.write(client, number)
    in_parallel(write_share, range(count), threads=count)


def cost_us(node: Node, operation: Operation, numbers: range) -> float:
    with contextlib.closing(Client(node)) as client:
        before = cpu_seconds(node.pid)
        for number in numbers:
            operation(client, number)
        time.sleep(FOLLOW_UP_S)
        return (cpu_seconds(node.pid) - before) * 1e6 / len(numbers)


def sizes_for(kind: Kind, sizes: list[int], samples: int) -> tuple[list[int], int]:
    """Scales the sizes and the number of samples down to the kind's limit."""
    if kind.limit is None or sizes[-1] + samples <= kind.limit:
        return sizes, samples
    samples = min(samples, max(1, kind.limit // 5))
    return [size * (kind.limit - samples) // sizes[-1] for size in sizes], samples


def measure(kind: Kind, wanted: list[int], wanted_samples: int) -> Iterator[Row]:
    sizes, samples = sizes_for(kind, wanted, wanted_samples)
    operations = {"write": kind.write, "lookup": kind.lookup, "remove": kind.remove}
    costs: dict[str, list[float]] = {}
    with started_node(kind.settings) as node:
        if kind.prepare:
            with contextlib.closing(Client(node)) as client:
                kind.prepare(client)
        written = removed = 0
        for size in sizes:
            end = max(written, size + removed)
            fill(node, kind, range(written, end))
            wait_until_idle(node)
            written = end + samples
            for name, operation in operations.items():
                if operation:
                    costs.setdefault(name, []).append(cost_us(node, operation, range(end, written)))
            removed += samples if kind.remove else 0
    for name, each in costs.items():
        yield Row(f"{kind.name} {name}", each[-1] / each[0], "x", RATIO_MAX, note=", ".join(
            f"{cost:,.0f} us at {size:,}" for cost, size in zip(each, sizes, strict=True)))


def numbers_in(text: str) -> list[int]:
    return sorted({int(each) for each in text.split(",")})


def main() -> int:
    parser = parser_for("--growth", __doc__,
                        epilog="Kinds: " + ", ".join(kind.name for kind in KINDS))
    parser.add_argument("--sizes", type=numbers_in, default=[1_000, 10_000],
                        help="two or more, separated by commas; default 1000,10000")
    parser.add_argument("--kinds", default="*",
                        help="names or patterns such as 'consul-*', separated by commas")
    parser.add_argument("--samples", type=int, default=200,
                        help="requests for each result; default 200")
    options = parser.parse_args()
    if len(options.sizes) < 2 or not 1 <= options.sizes[0] <= options.sizes[-1] <= 1_000_000:
        parser.error("--sizes needs two or more different numbers from 1 to 1000000")
    if not 1 <= options.samples <= 10_000:
        parser.error("--samples is from 1 to 10000")
    patterns = options.kinds.split(",")
    for pattern in patterns:
        if not fnmatch.filter([kind.name for kind in KINDS], pattern):
            parser.error(f"no kind matches {pattern!r}; --help lists the kinds")
    rows: list[Row] = []
    failures: list[str] = []
    for kind in KINDS:
        if any(fnmatch.fnmatch(kind.name, pattern) for pattern in patterns):
            collect(rows, failures, kind.name, measure, kind, options.sizes, options.samples)
    return report(rows, failures, {"sizes": options.sizes, "samples": options.samples})


if __name__ == "__main__":
    sys.exit(main())
