"""Milliseconds for a page of a search and of one config's history, one request at a time."""

import contextlib
import json
import random
import statistics
import sys
import time
from collections.abc import Callable, Iterator

from harness.support.connection import Connection

from . import loadgen
from .main import parser_for, show_and_report
from .peers import Muster
from .resources import Row, checked

PAGE_ROWS = 100
TARGET_MS = 20
SEARCH, HISTORY = "/nacos/v3/admin/cs/config/list", "/nacos/v3/admin/cs/history/list"


def timed(node: Muster, name: str, path: str, requests: int,
          query: Callable[[], dict[str, object]]) -> Iterator[Row]:
    """The first request, which may have to read the tables, is a row of its own."""
    took = []
    with contextlib.closing(Connection(node.address, 60)) as link:
        for _ in range(requests + 1):
            began = time.monotonic()
            status, text = link.call("GET", path, pageSize=PAGE_ROWS, **query())
            took.append((time.monotonic() - began) * 1000)
            assert status == 200 and json.loads(text)["data"]["pageItems"], text
    yield Row(f"{name}: first", took[0], "ms")
    yield Row(f"{name}: p99", statistics.quantiles(took[1:], n=100, method="inclusive")[-1], "ms",
              TARGET_MS, note=f"median {statistics.median(took):.1f} ms")


def measure(configs: int, history: int, requests: int) -> Iterator[Row]:
    chance = random.Random(1)
    with Muster() as node:
        checked(loadgen.run(node, "fill-configs", keys=configs, groups=10), "fill-configs")
        loadgen.wait_until_calm(node.pid)
        yield from timed(node, "search, any page", SEARCH, requests, lambda: {
            "dataId": "*ey-*", "pageNo": chance.randint(1, configs // PAGE_ROWS)})
        yield from timed(node, "search, new words", SEARCH, requests, lambda: {
            "dataId": f"*{chance.randrange(min(configs, 1000))}*"})
    with Muster() as node:
        checked(loadgen.run(node, "http-publish", keys=1, count=history), "http-publish")
        loadgen.wait_until_calm(node.pid)
        yield from timed(node, "history, any page", HISTORY, requests, lambda: {
            "dataId": "key-0", "groupName": "bench",
            "pageNo": chance.randint(1, history // PAGE_ROWS)})


def main() -> int:
    parser = parser_for("--pages", __doc__)
    parser.add_argument("--configs", type=int, default=100_000, help="default 100000")
    parser.add_argument("--history", type=int, default=1_000_000, help="rows, default 1000000")
    parser.add_argument("--requests", type=int, default=1000, help="default 1000")
    options = parser.parse_args()
    if min(options.configs, options.history, options.requests) < PAGE_ROWS:
        parser.error(f"all numbers are at least {PAGE_ROWS}")
    loadgen.build()
    rows = list(measure(options.configs, options.history, options.requests))
    return show_and_report(rows, vars(options))


if __name__ == "__main__":
    sys.exit(main())
