"""Applications that register in every way that needs no SDK, and keep themselves alive."""

import contextlib
import itertools
import json
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from clients.support.cluster_sdk import Repeated
from harness.support.consul_target import Target
from harness.support.http_client import fetch
from harness.support.naming_admin import Operator
from harness.support.server import Server
from system.cluster.network import APPLICATIONS
from system.gray_failures.apis import nacos, ports_in_dns
from system.gray_failures.hosts import REQUEST_TIMEOUT_S, consul

HEARTBEAT_EVERY_S = 2.0
SETUP_TIMEOUT_S = 30
NOT_REGISTERED = 20404
SDK_NAME = "Nacos-Python-Client:v1.0.0"


class Heartbeats(Repeated):
    """`send` returns whether the node took the heartbeat. If not, the next node is tried."""

    def __init__(self, nodes: Sequence[Server], send: Callable[[Server], bool]) -> None:
        super().__init__(self._beat, HEARTBEAT_EVERY_S)
        self._nodes, self._send = itertools.cycle(nodes), send
        self._node = next(self._nodes)

    def _beat(self) -> bool:
        with contextlib.suppress(OSError):
            if self._send(self._node):
                return True
        self.move()
        return False

    def move(self) -> None:
        self._node = next(self._nodes)


class RoamingHeartbeats(Heartbeats):
    """Nacos' HTTP SDK for Java chooses a node for each request. That for Python stays."""

    def _beat(self) -> bool:
        if is_taken := super()._beat():
            self.move()
        return is_taken


def healthy_in_nacos(node: Server, service: str, field: str = "port") -> set:
    listing = nacos(node, "GET", "/v1/ns/instance/list", serviceName=service).ok().json
    # Like Nacos, the node shows all instances as healthy if none is.
    if listing["reachProtectionThreshold"]:
        return set()
    return {instance[field] for instance in listing["hosts"] if instance["healthy"]}


def passing_in_consul(node: Server, service: str) -> set[int]:
    return {entry["Service"]["Port"]
            for entry in consul(node).get(f"/v1/health/service/{service}?passing&stale")}


class Fleet:
    """Instances with Consul's TCP, HTTP and TTL checks, and with Nacos' heartbeats and TCP checks.
    Each has its own port number. There are `size` of each kind, so that every node is likely to be
    responsible for some. Instances without a heartbeat expire after `ttl_s`."""

    def __init__(self, name: str, nodes: Sequence[Server], size: int, ttl_s: int) -> None:
        self._name, self._nodes, self._ttl_s = name, list(nodes), ttl_s
        self._running = contextlib.ExitStack()
        self._target = self._running.enter_context(Target(APPLICATIONS))
        self._checked, self._beating, self._probed = (
            set(range(1, 2 * size + 2)), set(range(1, size + 1)), set(range(1, size + 1)))

    def register(self) -> None:
        timing = {"Interval": "2s", "Timeout": "4s"}
        probes = [{"TCP": self._target.address, **timing},
                  {"HTTP": f"http://{self._target.address}/health", **timing}]
        for port in self._checked:
            check = probes[port % 2] if port > 1 else {"TTL": f"{self._ttl_s}s"}
            consul(self._nodes[0], SETUP_TIMEOUT_S).put("/v1/agent/service/register", {
                "ID": f"{self._name}-{port}", "Name": self._name, "Address": APPLICATIONS,
                "Port": port, "Check": check})
        self._keep(Heartbeats(self._nodes, self._pass_check))
        for port in self._beating:
            kind = Heartbeats if port <= len(self._nodes) else RoamingHeartbeats
            first = port % len(self._nodes)
            self._keep(kind(self._nodes[first:] + self._nodes[:first],
                            partial(self._send_beat, port)))
        operator = Operator(self._nodes[0])
        operator.check_by(f"{self._name}-probed", self._target.port, type="TCP")
        for port in self._probed:
            operator.register(f"{self._name}-probed", port, APPLICATIONS)

    def close(self) -> None:
        """The applications die without deregistering."""
        self._running.close()

    def lists(self, node: Server) -> dict[str, tuple[set, Callable[[], set]]]:
        """For each API: the instances, and a function that asks the node for the healthy ones. It
        raises OSError or AssertionError if the node refuses or does not respond."""
        name = self._name
        return {
            f"Consul's service {name}": (self._checked, partial(passing_in_consul, node, name)),
            f"{name} in DNS": (self._checked, partial(ports_in_dns, node, name)),
            f"Nacos' service {name}-beating": (
                self._beating, partial(healthy_in_nacos, node, f"{name}-beating")),
            f"Nacos' service {name}-probed": (
                self._probed, partial(healthy_in_nacos, node, f"{name}-probed"))}

    def _keep(self, heartbeats: Heartbeats) -> None:
        heartbeats.start()
        self._running.callback(heartbeats.stop)

    def _pass_check(self, node: Server) -> bool:
        path = f"/v1/agent/check/pass/service:{self._name}-1"
        return consul(node).call("PUT", path).status == 200

    def _send_beat(self, port: int, node: Server) -> bool:
        instance: dict[str, Any] = {"serviceName": f"{self._name}-beating", "ip": APPLICATIONS,
                                    "port": port}
        response = fetch("PUT", node.url("/v1/ns/instance/beat"), form=instance,
                         headers={"User-Agent": SDK_NAME}, timeout_s=REQUEST_TIMEOUT_S)
        if response.status == 200 and response.json["code"] == NOT_REGISTERED:
            timeouts = {"preserved.heart.beat.interval": str(int(HEARTBEAT_EVERY_S * 1000)),
                        "preserved.heart.beat.timeout": str(self._ttl_s * 1000),
                        "preserved.ip.delete.timeout": str(self._ttl_s * 2000)}
            response = nacos(node, "POST", "/v1/ns/instance", metadata=json.dumps(timeouts),
                             **instance)
        return response.status == 200


class LockHolder(Heartbeats):
    """Holds a Consul lock, as the leader of an application does, and renews its session."""

    def __init__(self, nodes: Sequence[Server], report: Callable[[str], None]) -> None:
        super().__init__(nodes, self._renew)
        self._report = report
        api = consul(nodes[0], SETUP_TIMEOUT_S)
        self._session = api.put("/v1/session/create", {"TTL": "15s", "NodeChecks": []})["ID"]
        assert api.put(f"/v1/kv/lock?acquire={self._session}") is True

    def _renew(self, node: Server) -> bool:
        status = consul(node).call("PUT", f"/v1/session/renew/{self._session}").status
        if status == 404:
            self._report(f"{node.name} does not know a session that was always renewed")
        return status == 200

    def expect_lock(self, node: Server) -> None:
        if consul(node, SETUP_TIMEOUT_S).get("/v1/kv/lock")[0].get("Session") != self._session:
            self._report("the application has lost its lock")
