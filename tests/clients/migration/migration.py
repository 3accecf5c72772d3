"""Moves running applications from an old system to a cluster, back, and to the cluster again."""

import contextlib
import dataclasses
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from apis.bridge.support import MAX_WAIT_S, Bridge, Registry, eventually
from clients.migration.applications import Addresses, Deployment
from clients.migration.link import Link
from clients.migration.old_systems import OldSystem
from harness.support.cluster import Cluster
from harness.support.server import wait_until


@dataclasses.dataclass
class Migration:
    apps: Deployment
    old: OldSystem
    cluster: Cluster
    new: Addresses
    # How many calls of each service a fault lasts after the bridge has reacted to it.
    fault_calls: int
    # Consumers that query one server for every call fail without it, whatever the bridge does.
    consumers_cache: bool = True

    def __post_init__(self) -> None:
        self._link = Link(self.old.port)
        self._bridges = {node: Bridge(Registry.log_in(node.address)) for node in self.cluster.nodes}

    @property
    def _bridge(self) -> Bridge:
        return next(bridge for node, bridge in self._bridges.items() if node.running())

    @contextlib.contextmanager
    def _step(self, name: str) -> Iterator[None]:
        began, before = time.monotonic(), self.apps.failures()
        try:
            yield
            self.apps.wait_for_routes()
        finally:
            print(f"{time.strftime('%T')} {name}: {time.monotonic() - began:.0f} s", flush=True)
            for failure, count in (self.apps.failures() - before).items():
                print(f"    {count} times: {failure}", flush=True)

    def _wait_for_bridge(self) -> None:
        self._bridge.wait_for(state="running")
        eventually(self._bridge.differences, [])

    def _kill_leader(self) -> None:
        with self._step("Muster's leader is killed"):
            leaders = wait_until(
                lambda: [node for node, bridge in self._bridges.items() if bridge.metric("up")],
                MAX_WAIT_S, "a node runs the bridge", 0.2)
            with leaders[0].killed():
                self._bridge.wait_for(state="running")
                self.apps.wait_for_calls(self.fault_calls)
            self._wait_for_bridge()

    def _restart_old_system(self) -> None:
        with self._step("the old system restarts"):
            self.old.kill()
            self._bridge.wait_for(state="failing")
            self.old.start()
            self._wait_for_bridge()
            self.apps.wait_for_calls(self.fault_calls)

    def _cut_link(self, consumers: Addresses) -> None:
        with self._step("the link is cut, and the consumers restart"):
            with self._link.cut():
                self._bridge.wait_for(state="failing")
                self.apps.wait_for_calls(self.fault_calls)
                self.apps.move_consumers(consumers)
            self._wait_for_bridge()

    def _move_providers(self, registry: Addresses, where: str) -> None:
        with self._step(f"the providers move {where}"):
            self.apps.move_provider(registry, keeps_address=True)
            self.apps.move_provider(registry, keeps_address=False)

    def _move_consumers(self, registry: Addresses, where: str) -> None:
        with self._step(f"the consumers move {where}"):
            self.apps.move_consumers(registry)

    def run(self, bridge_to: Callable[[str], Mapping[str, Any]]) -> None:
        """During each fault, the consumers' side has nothing but the bridge's copies."""
        old = [self.old.address]
        with self._step("the bridge is added"):
            self.apps.move_consumers(old)
            self._bridge.add(bridge_to(self._link.address))

        self._move_providers(self.new, "to Muster")
        self._kill_leader()
        if self.consumers_cache:
            self._restart_old_system()
        self._cut_link(old)
        self._move_consumers(self.new, "to Muster")

        self._move_providers(old, "back")
        if self.consumers_cache:
            self._kill_leader()
        self._restart_old_system()
        self._cut_link(self.new)
        self._move_consumers(old, "back")

        self._move_consumers(self.new, "again")
        self._move_providers(self.new, "again")
        with self._step("the bridge and the old system are removed"):
            self._bridge.wait_for(remoteProviders=0)
            self._wait_for_bridge()
            self._bridge.call("POST", "/cutover").ok()
            self._bridge.remove(consumersMoved="true")
            self.old.kill()
            self.apps.wait_for_calls(self.fault_calls)
        print(f"{self.apps.calls():,} calls, {self.apps.failures().total()} failures")
        assert not self.apps.failures()
