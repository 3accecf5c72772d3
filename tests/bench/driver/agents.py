"""The host agent beside Consul's, and the cost of 5,000 simulated agents on three nodes."""

import contextlib
import http.client
import json
import re
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from apis.consul import real
from apis.consul.agent.agents import Agent, checks_on, one_node
from harness.support.assertions import at_once, becomes, same
from harness.support.checks import from_conda
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import free_port, wait_until

from .agent_fleet import measure_fleet
from .loadgen import cpu_seconds
from .main import collect, parser_for, report
from .resources import KIB, Row, raise_file_limit
from .simulated_agents import HEARTBEAT_S

SURVIVOR_ADDRESS, VICTIM_ADDRESS = "127.0.0.2", "127.0.0.3"
SERVICES_PER_CHECK_TYPE = 2
READS_PER_ROUND = 1000
# Consul's agent is still joining and syncing for a moment after its services pass.
WARM_UP_S = 10


class Healthy(MockHandler):
    def do_GET(self) -> None:
        self.respond(200, b"OK")


class ConsulAgent(Agent):
    """A client agent of the real Consul. `servers` are gossip addresses."""

    def __init__(self, program: str, name: str, servers: list[str], address: str) -> None:
        super().__init__(name, servers, address=address)
        self.program, self.gossip_port = program, free_port()

    def command(self) -> list[str]:
        shared = [word for word in super().command()[1:] if not word.startswith("-cluster=")]
        return [self.program, *shared, f"-bind={self.address}", f"-retry-join={self.servers[0]}",
                f"-serf-lan-port={self.gossip_port}"]


@dataclass(frozen=True)
class Side:
    """One product's server, the agent that is measured, and one that dies."""

    server: Api
    agent: Agent
    victim: Agent

    @property
    def pid(self) -> int:
        assert self.agent.process
        return self.agent.process.pid

    def memory_mib(self, kind: str) -> float:
        found = re.search(rf"{kind}:\s*(\d+)", Path(f"/proc/{self.pid}/status").read_text())
        assert found, f"the kernel does not report {kind}"
        return int(found[1]) / KIB

    def wait_for_dns(self, *addresses: str) -> None:
        """The survivor must be in the answer, so an error is not taken for a removal."""
        wait_until(lambda: self.agent.resolve("ttl-0.service.consul") == list(addresses),
                   MAX_WAIT_S, f"DNS returns {addresses}", 0.1)


def write_configuration(directory: Path, target: str) -> None:
    (directory / "agent.hcl").write_text("disable_update_check = true\n")
    checks = {"http": {"http": f"http://{target}/health", "interval": "10s"},
              "tcp": {"tcp": target, "interval": "10s"},
              "ttl": {"ttl": "1h", "status": "passing"}}
    for check_type, check in checks.items():
        (directory / f"{check_type}.json").write_text(json.dumps({"services": [
            {"name": f"{check_type}-{number}", "port": 8000 + number, "tags": ["v1"],
             "check": check} for number in range(SERVICES_PER_CHECK_TYPE)]}))


def start_sides(stack: contextlib.ExitStack) -> list[Side]:
    """Muster's side, then Consul's. The victims do not run yet."""
    program = real.find()
    assert program, from_conda("consul")
    directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="muster-bench-")))
    write_configuration(directory, stack.enter_context(MockServer(Healthy)).address)
    _, ports, servers = stack.enter_context(one_node("bench-agents"))
    consul = stack.enter_context(real.server(program))
    gossip = [f"127.0.0.1:{consul.get('/v1/agent/self')['Member']['Port']}"]
    sides = []
    for server, make_agent in ((ports.api, partial(Agent, servers=servers)),
                               (consul, partial(ConsulAgent, program.path, servers=gossip))):
        side = Side(server, make_agent("survivor", address=SURVIVOR_ADDRESS),
                    make_agent("victim", address=VICTIM_ADDRESS))
        for agent in (side.agent, side.victim):
            stack.callback(agent.close)
            agent.config = directory
        side.agent.start(joined=False)
        sides.append(side)
    return sides


def expect_passing(side: Side) -> None:
    becomes(lambda: list(checks_on(side.server, side.agent.name).values()),
            ["passing"] * (3 * SERVICES_PER_CHECK_TYPE + 1))


def compared(name: str, figures: list[float], unit: str, ratio_min: float | None = None) -> Row:
    ours, theirs = figures
    return Row(f"{name}, Consul / Muster", theirs / ours, "x", ratio_min, at_least=True,
               note=f"Muster {ours:,.1f}, Consul {theirs:,.1f} {unit}")


def idle(sides: list[Side], seconds: int) -> Iterator[Row]:
    for side in sides:
        expect_passing(side)
    time.sleep(WARM_UP_S)
    before = [cpu_seconds(side.pid) for side in sides]
    time.sleep(seconds)
    yield compared("idle CPU time", [(cpu_seconds(side.pid) - used) * 60_000 / seconds
                                     for side, used in zip(sides, before, strict=True)],
                   "ms per minute", 2)
    yield compared("private memory", [side.memory_mib("RssAnon") for side in sides], "MiB", 2)
    yield compared("resident memory", [side.memory_mib("VmRSS") for side in sides], "MiB")
    for side in sides:
        expect_passing(side)


def read_key(side: Side) -> tuple[float, float]:
    """The median latency of a read and the agent's CPU time for one, in microseconds."""
    took_s, used = [], cpu_seconds(side.pid)
    with contextlib.closing(
            http.client.HTTPConnection(side.agent.api.address, timeout=MAX_WAIT_S)) as connection:
        for _ in range(READS_PER_ROUND):
            began = time.monotonic()
            connection.request("GET", "/v1/kv/read")
            response = connection.getresponse()
            response.read()
            took_s.append(time.monotonic() - began)
            same(response.status, 200)
    return statistics.median(took_s) * 1e6, (cpu_seconds(side.pid) - used) * 1e6 / READS_PER_ROUND


def key_reads(sides: list[Side], rounds: int) -> Iterator[Row]:
    for side in sides:
        side.agent.api.put("/v1/kv/read", "x" * 100)
    results = [[read_key(side) for side in sides] for _ in range(rounds)]
    for column, name in enumerate(("median latency of a KV read", "agent's CPU time for it")):
        yield compared(name, [statistics.median(result[column] for result in of_side)
                              for of_side in zip(*results, strict=True)], "µs")
    yield compared("private memory after the reads",
                   [side.memory_mib("RssAnon") for side in sides], "MiB", 2)


def seconds_in_dns(side: Side, delay_s: float) -> float:
    """SIGSTOP closes no connection, like the death of a host."""
    side.victim.start(joined=False)
    side.wait_for_dns(SURVIVOR_ADDRESS, VICTIM_ADDRESS)
    time.sleep(delay_s)
    side.victim.send_signal(signal.SIGSTOP)
    began = time.monotonic()
    side.wait_for_dns(SURVIVOR_ADDRESS)
    took_s = time.monotonic() - began
    side.victim.stop(signal.SIGKILL)
    return took_s


def dead_hosts(sides: list[Side], rounds: int) -> Iterator[Row]:
    # The deaths are spread over the interval between two heartbeats.
    results = [at_once([partial(seconds_in_dns, side, HEARTBEAT_S * (1 + number / rounds))
                        for side in sides]) for number in range(rounds)]
    for product, limit, took_s in zip(("Muster", "Consul"), (10, None), zip(*results, strict=True),
                                      strict=True):
        yield Row(f"a dead host is out of DNS, {product}, slowest", max(took_s), "s", limit,
                  note=", ".join(f"{seconds:.1f}" for seconds in sorted(took_s)))


def beside_consul(seconds: int, rounds: int) -> Iterator[Row]:
    with contextlib.ExitStack() as stack:
        sides = start_sides(stack)
        yield from idle(sides, seconds)
        yield from key_reads(sides, rounds)
        yield from dead_hosts(sides, rounds)


def main() -> int:
    parser = parser_for("--agents", __doc__)
    parser.add_argument("--only", choices=("consul", "fleet"), help="default: both")
    parser.add_argument("--hosts", type=int, default=5000, help="simulated agents, default 5000")
    parser.add_argument("--seconds", type=int, default=60, help="of an idle period, default 60")
    parser.add_argument("--rounds", type=int, default=5, help="of reads and deaths, default 5")
    options = parser.parse_args()
    if not (1 <= options.hosts <= 15_000 and 1 <= options.seconds <= 600
            and 1 <= options.rounds <= 50):
        parser.error("--hosts is from 1 to 15000, --seconds from 1 to 600, --rounds from 1 to 50")
    raise_file_limit()
    works: dict[str, Callable[[], Iterator[Row]]] = {
        "consul": partial(beside_consul, options.seconds, options.rounds),
        "fleet": partial(measure_fleet, options.hosts, options.seconds)}
    rows: list[Row] = []
    failures: list[str] = []
    for name in [options.only] if options.only else works:
        collect(rows, failures, name, works[name])
    return report(rows, failures, vars(options))


if __name__ == "__main__":
    sys.exit(main())
