"""Muster beside a real Consul ($CONSUL, or on PATH): one node each, both sync their log."""

import contextlib
import json
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from harness.support.assertions import at_once, becomes, same
from harness.support.commands import run
from harness.support.consul_api import Api, ConsulPorts, consul_node
from harness.support.consul_waiting import Crowd, after
from harness.support.http_client import receive

from .loadgen import cpu_seconds
from .main import collect, parser_for, report
from .peers import Consul
from .resources import Row, raise_file_limit

FULL = {"rounds": 3, "seconds": 2, "waiting": 5000, "keys": 100_000}
QUICK = {"rounds": 1, "seconds": 1, "waiting": 200, "keys": 2000}
CONNECTIONS = 64
INSTANCES = 100
Sizes = dict[str, Any]


@dataclass(frozen=True)
class Side:
    name: str
    api: Api
    dns_port: int
    pid: int

    def rss_kib(self) -> float:
        return _number(r"VmRSS:\s*(\d+)", Path(f"/proc/{self.pid}/status").read_text())


def _number(pattern: str, text: str) -> float:
    found = re.search(pattern, text)
    assert found, f"no {pattern} in {text}"
    return float(found[1])


def _settle(sides: list[Side]) -> None:
    """What is left of one's work must not count against the other; 3 s at most."""
    for _ in range(15):
        before = sum(cpu_seconds(side.pid) for side in sides)
        time.sleep(0.2)
        if sum(cpu_seconds(side.pid) for side in sides) - before < 0.025:
            return


def _fill(side: Side) -> None:
    side.api.put("/v1/kv/read", "x" * 100)
    for number in range(INSTANCES):
        side.api.put("/v1/catalog/register", {
            "Node": f"host-{number}", "Address": f"127.0.1.{number + 1}",
            "Service": {"ID": "web", "Service": "web", "Port": 80, "Tags": ["a"]},
            "Check": {"Name": "up", "ServiceID": "web", "Status": "passing"}})
    becomes(lambda: len(side.api.get("/v1/health/service/web?passing")), INSTANCES)


def wrk(path: str, body: str, side: Side, sizes: Sizes) -> float:
    url = f"http://{side.api.address}{path}"
    script = Path(__file__).with_suffix(".lua")
    what = ["-s", script, url, "--", path, body, time.monotonic_ns()] if body else [url]
    output = run("wrk", "-t1", f"-c{CONNECTIONS}", f"-d{sizes['seconds']}", "--timeout=60", *what)
    assert not re.search("Non-2xx|Socket errors", output), f"{side.name}: {output}"
    return _number(r"Requests/sec:\s*([\d.]+)", output)


def dnsperf(kind: str, side: Side, sizes: Sizes) -> float:
    with tempfile.NamedTemporaryFile("w") as questions:
        print(f"web.service.consul {kind}", file=questions, flush=True)
        output = run("dnsperf", "-s", "127.0.0.1", "-p", side.dns_port, "-l", sizes["seconds"],
                     "-q", CONNECTIONS, "-c", 4, "-t", 1, "-d", questions.name)
    assert re.search(r"NOERROR \d+ \(100", output), f"{side.name}: {output}"
    return _number(r"Queries per second:\s*([\d.]+)", output)


def _medians(sides: list[Side], sizes: Sizes, measure: Callable[[Side], float]) -> list[float]:
    figures: dict[Side, list[float]] = {side: [] for side in sides}
    for side in sides * sizes["rounds"]:
        _settle(sides)
        figures[side].append(measure(side))
    return [statistics.median(each) for each in figures.values()]


def _rows(name: str, figures: list[float], unit: str, ahead: float | None) -> Iterator[Row]:
    ours, theirs = figures
    yield Row(f"{name} muster", ours, unit)
    yield Row(f"{name} consul", theirs, unit)
    if ahead:
        more, less = (ours, theirs) if unit == "/s" else (theirs, ours)
        assert less > 0, "nothing was answered in that time"
        yield Row(f"{name} ahead by", more / less, "x", ahead, at_least=True)


def rate(load: Callable[[Side, Sizes], float], ahead: float,
         name: str, sides: list[Side], sizes: Sizes) -> Iterator[Row]:
    return _rows(name, _medians(sides, sizes, lambda side: load(side, sizes)), "/s", ahead)


def waiting(name: str, sides: list[Side], sizes: Sizes) -> Iterator[Row]:
    """From the sending of the change. Memory counts in the first round: later it is used again."""
    key, count = "/v1/kv/awaited", sizes["waiting"]
    memory: dict[Side, float] = {}

    def p99_ms(side: Side) -> float:
        side.api.put(key, "old")
        before = side.rss_kib()
        with contextlib.closing(Crowd()) as crowd:
            crowd.gather(side.api.port, after(f"{key}?raw", side.api.ok("GET", key).index), count)
            _settle(sides)
            crowd.still_waits()
            memory.setdefault(side, (side.rss_kib() - before) / count)
            began, change = time.monotonic(), side.api.send("PUT", key, "new")
            times = crowd.answered(b"new")
        same(receive(change).status, 200)
        return (times[count * 99 // 100] - began) * 1000

    yield from _rows(f"{name}-{count} p99", _medians(sides, sizes, p99_ms), "ms", 1)
    yield from _rows("memory of a waiting query", list(memory.values()), "KiB", None)


def listing(name: str, sides: list[Side], sizes: Sizes) -> Iterator[Row]:
    """The same answers, before and after other keys have come."""
    def write(prefix: str, count: int) -> None:
        sets = [{"KV": {"Verb": "set", "Key": f"{prefix}/{number}", "Value": "eA=="}}
                for number in range(count)]
        for side in sides:
            for start in range(0, count, 64):
                side.api.put("/v1/txn", sets[start:start + 64])

    def rates(path: str, of: list[Side]) -> list[float]:
        return _medians(of, {"rounds": 1}, lambda side: wrk(f"/v1/kv/{path}", "", side, sizes))

    paths = {"recurse": "tree/few/?recurse", "keys": "tree/few/?keys",
             "folders": "tree/?keys&separator=/"}
    for prefix in ("tree/few", "tree/many"):
        write(prefix, 100)
    before = {what: rates(path, sides[:1])[0] for what, path in paths.items()}
    at_once([partial(write, f"tree/many/{part}", sizes["keys"] // 8) for part in range(8)])
    for what, path in paths.items():
        # Consul walks all keys for the folders, and would be busy long after the round.
        figures = rates(path, sides[:1] if what == "folders" else sides)
        if figures[1:]:
            yield from _rows(f"{name} {what}", figures, "/s", 1)
        yield Row(f"{name} {what} slowed by", before[what] / max(figures[0], 1), "x", 2,
                  note=f"beside {sizes['keys']:,} other keys")


SERVICE = {"ID": "app-KEY", "Port": 80, "Meta": {"version": "NEW"}}
IN_CATALOG = {"Node": "node-KEY", "Address": "127.0.2.1",
              "Service": {**SERVICE, "Service": "app-KEY"}}
# Memory first, while the heaps are fresh; last what leaves Consul with work to do.
WORKS: dict[str, Callable[[str, list[Side], Sizes], Iterator[Row]]] = {
    "waiting": waiting,
    "kv-get": partial(rate, partial(wrk, "/v1/kv/read", ""), 3),
    "health-100": partial(rate, partial(wrk, "/v1/health/service/web?passing", ""), 3),
    "dns-a": partial(rate, partial(dnsperf, "A"), 3),
    "dns-srv": partial(rate, partial(dnsperf, "SRV"), 3),
    "kv-put": partial(rate, partial(wrk, "/v1/kv/put/KEY", "NEW" + "x" * 80), 1.5),
    "catalog-register": partial(rate, partial(wrk, "/v1/catalog/register",
                                              json.dumps(IN_CATALOG)), 1),
    "listing": listing,
    "agent-register": partial(rate, partial(wrk, "/v1/agent/service/register",
                                            json.dumps({**SERVICE, "Name": "own-KEY"})), 1),
}


def main() -> int:
    parser = parser_for("--consul", __doc__)
    parser.add_argument("--only", default=",".join(WORKS), help=f"some of {', '.join(WORKS)}")
    parser.add_argument("--rounds", type=int, help="default 3; medians are shown")
    parser.add_argument("--seconds", type=int, help="of each round, default 2")
    parser.add_argument("--quick", action="store_true", help="shows that it works")
    options = parser.parse_args()
    if unknown := set(options.only.split(",")) - set(WORKS):
        parser.error(f"unknown work: {', '.join(unknown)}")
    if not (program := Consul.program()):
        parser.error("no Consul: put it on PATH, or name it by CONSUL")
    sizes: Sizes = {name: getattr(options, name, None) or size
                    for name, size in (QUICK if options.quick else FULL).items()}
    sizes |= {"files": raise_file_limit(), "peer": run(program, "version").splitlines()[0]}
    print(f"beside {sizes['peer']}", flush=True)
    rows: list[Row] = []
    failures: list[str] = []
    with (consul_node("bench-consul", {}) as (server, ours),
          contextlib.closing(ConsulPorts()) as theirs,
          contextlib.closing(Consul("consul")) as consul):
        sides = [Side("muster", ours.api, ours.dns_port, server.pid),
                 Side("consul", consul.start(program, theirs), theirs.dns_port, *consul.pids())]
        for side in sides:
            _fill(side)
        for name in (each for each in WORKS if each in options.only.split(",")):
            collect(rows, failures, name, WORKS[name], name, sides, sizes)
    return report(rows, failures, sizes)


if __name__ == "__main__":
    sys.exit(main())
