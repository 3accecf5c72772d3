"""A bridge with 2,000 services and 20,000 instances. A second Muster plays Nacos."""

import contextlib
import json
import statistics
import sys
import threading
import time
from collections.abc import Iterator

from apis.bridge.support import BRIDGING, MAX_WAIT_S, STRICT, Bridge, Registry, logged_in, nacos_at
from harness.support.connection import Connection
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until

from .loadgen import cpu_seconds
from .main import collect, parser_for, report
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


class Side:
    """A server with one subscriber, which notes when each address appears and disappears."""

    def __init__(self, name: str, network: int, server: Server, registry: Registry) -> None:
        self.name, self.server, self.registry, self._network = name, server, registry, network
        self._pushed_at: dict[tuple[str, str], float] = {}
        self._writer = Connection(server.address, MAX_WAIT_S)

    def change(self, method: str, service: int, number: int) -> tuple[str, str]:
        """Registers or deregisters an instance, and returns the argument for `pushed_at`."""
        ip = f"127.{self._network}.{service // 250}.{service % 250 + 1}"
        status, text = self._writer.call(
            method, "/nacos/v1/ns/instance", accessToken=self.registry.token,
            serviceName=f"s{service:04}", ip=ip, port=1000 + number, metadata=METADATA)
        assert status == 200, text
        return method, f"{ip}:{1000 + number}"

    def pushed_at(self, change: tuple[str, str]) -> float:
        return wait_until(lambda: self._pushed_at.get(change), MAX_WAIT_S,
                          f"{self.name} pushes {change}")

    def instances(self) -> int:
        page = self.registry.call("GET", "/v1/ns/catalog/services", pageNo=1, pageSize=SERVICES)
        return sum(service["ipCount"] for service in page.ok().json["serviceList"])

    def _receive(self, client: PushedConnection, done: threading.Event) -> None:
        lists: dict[str, set[str]] = {}
        while not done.is_set():
            client.wait(0.5)
            while client.pushes:
                if not (service := client.pushes.pop(0)[1].get("serviceInfo")):
                    continue
                listed = {f"{host['ip']}:{host['port']}" for host in service["hosts"]}
                for address in listed ^ lists.get(service["name"], set()):
                    self._pushed_at.setdefault(("POST" if address in listed else "DELETE", address),
                                               time.monotonic())
                lists[service["name"]] = listed

    @contextlib.contextmanager
    def subscribed(self) -> Iterator[None]:
        self._writer.close()  # the server may have closed it while it was idle
        self._writer = Connection(self.server.address, MAX_WAIT_S)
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
    before = [cpu_seconds(side.server.pid) for side in sides]
    time.sleep(seconds)
    return [(cpu_seconds(side.server.pid) - used) * 100 / seconds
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


def measure() -> Iterator[Row]:
    with logged_in(STRICT | LASTING) as remote, logged_in(BRIDGING | LASTING) as local:
        old, new = sides = [Side("the old system", 1, *remote), Side("Muster", 2, *local)]
        for side in sides:
            for number in range(SERVICES * INSTANCES_PER_SIDE):
                side.change("POST", *divmod(number, INSTANCES_PER_SIDE))
        time.sleep(QUIET_S)
        unbridged = core_percents(sides, 10)
        bridge, began = Bridge(new.registry), time.monotonic()
        bridge.add(nacos_at(old.server.address))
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
    options = vars(parser_for("--bridge", __doc__).parse_args())
    rows: list[Row] = []
    failures: list[str] = []
    collect(rows, failures, "bridge", measure)
    return report(rows, failures, options)


if __name__ == "__main__":
    sys.exit(main())
