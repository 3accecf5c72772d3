"""A bridge with 2,000 services and 20,000 instances, to a second Muster or a real Consul."""

import abc
import contextlib
import json
import statistics
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

from apis.bridge import support
from apis.bridge.support import BRIDGING, MANAGEMENT, MAX_WAIT_S, STRICT, Bridge, Registry
from apis.consul import real
from harness.support.checks import from_conda
from harness.support.connection import Connection
from harness.support.consul_api import ConsulPorts, consul_node
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until

from .loadgen import cpu_seconds
from .main import collect, parser_for, report
from .peers import Consul
from .resources import Row

SERVICES, INSTANCES_PER_SIDE, RESTARTED = 2000, 5, 100
# Both periods cover the bridge's full comparison and its heartbeats, which are due every 30 s.
CHANGES, CHANGE_EVERY_S, IDLE_S = 300, 0.11, 60
# Longer than the bridge takes to check a write and to repeat it.
QUIET_S = 5
# The instances send no heartbeats.
LASTING = {"naming.client.expired.time": 3_600_000}
METADATA = json.dumps({"preserved.register.source": "SPRING_CLOUD",
                       "preserved.heart.beat.timeout": "3600000",
                       "preserved.ip.delete.timeout": "3600000"})


class Side(abc.ABC):
    """A server with subscribers, which note when each address appears and disappears."""

    def __init__(self, name: str, network: int, pid: int) -> None:
        self.name, self.pid, self._network = name, pid, network
        self._pushed_at: dict[tuple[str, str], float] = {}
        self._lists: dict[str, set[str]] = {}

    def change(self, method: str, service: int, number: int) -> tuple[str, str]:
        """Registers or deregisters an instance, and returns the argument for `pushed_at`."""
        ip = f"127.{self._network}.{service // 250}.{service % 250 + 1}"
        self._write(method, f"s{service:04}", ip, 1000 + number)
        return method, f"{ip}:{1000 + number}"

    def pushed_at(self, change: tuple[str, str]) -> float:
        return wait_until(lambda: self._pushed_at.get(change), MAX_WAIT_S,
                          f"{self.name} pushes {change}")

    def _note(self, service: str, listed: set[str]) -> None:
        for address in listed ^ self._lists.get(service, set()):
            self._pushed_at.setdefault(("POST" if address in listed else "DELETE", address),
                                       time.monotonic())
        self._lists[service] = listed

    @abc.abstractmethod
    def _write(self, method: str, service: str, ip: str, port: int) -> None: ...

    @abc.abstractmethod
    def instances(self) -> int: ...

    @abc.abstractmethod
    def subscribed(self) -> contextlib.AbstractContextManager[None]: ...


class ConsulSide(Side):
    """Each instance has a check, and each address is a node."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        program = real.find()
        assert program, from_conda("consul")
        ports = stack.enter_context(contextlib.closing(ConsulPorts()))
        process = stack.enter_context(contextlib.closing(Consul("consul")))
        api = process.start(program.path, ports)
        super().__init__("the old system", 1, process.pids()[0])
        self.api = api

    def _write(self, method: str, service: str, ip: str, port: int) -> None:
        key = f"{service}-{port}"
        if method == "DELETE":
            self.api.put("/v1/catalog/deregister", {"Node": ip, "ServiceID": key})
            return
        self.api.put("/v1/catalog/register", {
            "Node": ip, "Address": ip, "Service": {"ID": key, "Service": service, "Port": port},
            "Check": {"CheckID": key, "Name": "check", "ServiceID": key, "Status": "passing"}})

    def instances(self) -> int:
        return sum(bool(check["ServiceID"]) for check in self.api.get("/v1/health/state/any"))

    def _poll(self, service: str, done: threading.Event) -> None:
        index = "0"
        with contextlib.suppress(OSError):  # Consul is stopped during the last query
            while not done.is_set():
                response = self.api.but(timeout_s=600).ok(
                    "GET", f"/v1/health/service/{service}?index={index}")
                index = response.headers["X-Consul-Index"]
                self._note(service, {
                    f"{entry['Service']['Address'] or entry['Node']['Address']}:"
                    f"{entry['Service']['Port']}" for entry in response.json})

    @contextlib.contextmanager
    def subscribed(self) -> Iterator[None]:
        done = threading.Event()
        for service in range(2 * CHANGES):
            threading.Thread(target=self._poll, args=(f"s{service:04}", done), daemon=True).start()
        wait_until(lambda: len(self._lists) == 2 * CHANGES, MAX_WAIT_S, "the first responses")
        try:
            yield
        finally:
            done.set()


class NacosSide(Side):
    def __init__(self, name: str, network: int, server: Server) -> None:
        super().__init__(name, network, server.pid)
        self.server, self.registry = server, Registry.log_in(server.address)
        self._writer: Connection | None = None

    def _write(self, method: str, service: str, ip: str, port: int) -> None:
        self._writer = self._writer or Connection(self.server.address, MAX_WAIT_S)
        status, text = self._writer.call(
            method, "/nacos/v1/ns/instance", accessToken=self.registry.token,
            serviceName=service, ip=ip, port=port, metadata=METADATA)
        assert status == 200, text

    def instances(self) -> int:
        page = self.registry.call("GET", "/v1/ns/catalog/services", pageNo=1, pageSize=2 * SERVICES)
        return sum(service["ipCount"] for service in page.ok().json["serviceList"]
                   if service["name"] != "consul")

    def _receive(self, client: PushedConnection, done: threading.Event) -> None:
        while not done.is_set():
            client.wait(0.5)
            while client.pushes:
                if service := client.pushes.pop(0)[1].get("serviceInfo"):
                    self._note(service["name"],
                               {f"{host['ip']}:{host['port']}" for host in service["hosts"]})

    @contextlib.contextmanager
    def subscribed(self) -> Iterator[None]:
        if self._writer:
            self._writer.close()  # the server may have closed it while it was idle
        self._writer = None
        client = PushedConnection(self.server.host, self.server.sdk_port, MAX_WAIT_S, "naming")
        client.shown["accessToken"] = self.registry.token
        for service in range(2 * CHANGES):
            client.call("SubscribeServiceRequest", {
                "namespace": "public", "groupName": "DEFAULT_GROUP", "clusters": "",
                "serviceName": f"s{service:04}", "subscribe": True})
        done = threading.Event()
        receiver = threading.Thread(target=self._receive, args=(client, done))
        receiver.start()
        try:
            yield
        finally:
            done.set()
            receiver.join()
            client.close()


def final_writes(bridge: Bridge) -> float:
    counts = [-1.0]

    def is_quiet() -> bool:
        counts.append(bridge.metric("writes_total"))
        return counts[-1] == counts[-2]
    wait_until(is_quiet, MAX_WAIT_S, "the bridge stops writing", QUIET_S)
    return counts[-1]


def core_percents(sides: list[Side], seconds: float) -> list[float]:
    before = [cpu_seconds(side.pid) for side in sides]
    time.sleep(seconds)
    return [(cpu_seconds(side.pid) - used) * 100 / seconds
            for side, used in zip(sides, before, strict=True)]


def delays(old: Side, new: Side, method: str, what: str) -> Iterator[Row]:
    sent: dict[Side, dict[tuple[str, str], float]] = {old: {}, new: {}}
    for service in range(2 * CHANGES):
        side, began = (old, new)[service % 2], time.monotonic()
        sent[side][side.change(method, service, INSTANCES_PER_SIDE)] = began
        time.sleep(CHANGE_EVERY_S / 2)

    def took_ms(source: Side, target: Side) -> list[float]:
        return [(target.pushed_at(change) - at) * 1000 for change, at in sent[source].items()]

    own_ms = statistics.median(took_ms(old, old))
    for source, target in ((old, new), (new, old)):
        took = [each - own_ms for each in took_ms(source, target)]
        yield Row(f"a {what} reaches {target.name}, p99", statistics.quantiles(took, n=100)[98],
                  "ms", 1000, note=f"p50 {statistics.median(took):.0f} ms, at most {max(took):.0f} "
                                   f"ms; all beyond the old system's own {own_ms:.0f} ms")


def restart(bridge: Bridge, source: Side, target: Side, service: int) -> Row:
    """The instances belong to one service, and return with new ports, so no changes cancel out."""
    numbers = range(RESTARTED, 2 * RESTARTED)
    changes = [source.change("POST", service, number) for number in numbers]
    target.pushed_at(changes[-1])
    before = final_writes(bridge)
    for number in numbers:
        for method, changed in (("DELETE", number), ("POST", number + RESTARTED)):
            changes.append(source.change(method, service, changed))
            time.sleep(CHANGE_EVERY_S / 2)
    for change in changes:
        target.pushed_at(change)
    return Row(f"restarting {RESTARTED} instances in {source.name}", final_writes(bridge) - before,
               "writes", 3 * RESTARTED)


def start(stack: contextlib.ExitStack, system: str) -> tuple[Side, NacosSide, dict[str, Any]]:
    """Returns both sides and the bridge's settings."""
    if system == "consul":
        local, _ = stack.enter_context(consul_node("bridge", BRIDGING | LASTING | {
            "consul.acl.tokens.initial-management": MANAGEMENT,
            "consul.acl.tokens.dns": MANAGEMENT}))
        consul = ConsulSide(stack)
        return consul, NacosSide("Muster", 2, local), {
            "system": "CONSUL", "connection": {"urls": [consul.api.address]}}
    remote, _ = stack.enter_context(support.logged_in(STRICT | LASTING))
    local, _ = stack.enter_context(support.logged_in(BRIDGING | LASTING))
    return (NacosSide("the old system", 1, remote), NacosSide("Muster", 2, local),
            support.nacos_at(remote.address))


def measure(system: str) -> Iterator[Row]:
    with contextlib.ExitStack() as stack:
        old, new, settings = start(stack, system)
        sides = [old, new]
        for side in sides:
            for number in range(SERVICES * INSTANCES_PER_SIDE):
                side.change("POST", *divmod(number, INSTANCES_PER_SIDE))
        time.sleep(QUIET_S)
        unbridged = core_percents(sides, 10)
        bridge, began = Bridge(new.registry), time.monotonic()
        bridge.add(settings)
        wait_until(lambda: old.instances() == new.instances() == 2 * SERVICES * INSTANCES_PER_SIDE,
                   MAX_WAIT_S, lambda: f"all copies, not {old.instances(), new.instances()}", 0.5)
        yield Row("a new bridge has copied all instances", time.monotonic() - began, "s")
        writes, heartbeats = final_writes(bridge), bridge.metric("heartbeats_total")
        bridged = core_percents(sides, IDLE_S)
        yield Row(f"an idle bridge in {IDLE_S} s", bridge.metric("writes_total") - writes, "writes",
                  0, note=f"{bridge.metric('heartbeats_total') - heartbeats:,.0f} heartbeats")
        for side, percent, before in zip(sides, bridged, unbridged, strict=True):
            yield Row(f"CPU of {side.name} with an idle bridge", percent, "% of a core",
                      note=f"{before:.1f}% without a bridge")
        with old.subscribed(), new.subscribed():
            yield from delays(old, new, "POST", "registration")
            yield from delays(old, new, "DELETE", "removal")
            yield restart(bridge, old, new, 0)
            yield restart(bridge, new, old, 1)


def main() -> int:
    parser = parser_for("--bridge", __doc__)
    parser.add_argument("--old", choices=("nacos", "consul"), default="nacos",
                        help="the old system; a second Muster plays Nacos, which is the default")
    options = vars(parser.parse_args())
    rows: list[Row] = []
    failures: list[str] = []
    collect(rows, failures, "bridge", lambda: measure(options["old"]))
    return report(rows, failures, options)


if __name__ == "__main__":
    sys.exit(main())
