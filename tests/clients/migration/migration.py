"""Moves running applications from an old system to a cluster, back, and to the cluster again."""

import contextlib
import dataclasses
from collections.abc import Callable, Mapping
from typing import Any

from apis.bridge.support import MAX_WAIT_S, Bridge, Registry, eventually
from clients.migration.applications import Addresses, Deployment, assert_no_failures, step
from clients.migration.link import Link
from clients.migration.old_systems import OldSystem
from harness.support.cluster import Cluster
from harness.support.server import wait_until

# At ten calls a second, these outlast the bridge's short and long delay of a removal.
SHORT_FAULT, LONG_FAULT = 20, 350


@dataclasses.dataclass
class Migration:
    apps: Deployment
    old: OldSystem
    cluster: Cluster
    new: Addresses
    # How many calls of each service a fault lasts after the bridge has reacted to it.
    fault_calls: int
    # Clients with one server and no cache fail without that server, whatever the bridge does.
    clients_fail_over: bool = True

    def __post_init__(self) -> None:
        self._is_long = self.fault_calls == LONG_FAULT
        self._link = Link(self.old.port)
        self._bridges = {node: Bridge(Registry.log_in(node.address)) for node in self.cluster.nodes}

    @property
    def _bridge(self) -> Bridge:
        return next(bridge for node, bridge in self._bridges.items() if node.running())

    def _step(self, name: str) -> contextlib.AbstractContextManager[None]:
        return step(name, self.apps)

    def _wait_for_bridge(self) -> None:
        self._bridge.wait_for(state="running")
        eventually(self._bridge.differences, [])

    def _kill_leader(self, successors: Addresses = ()) -> None:
        with self._step("Muster's leader is killed as a provider leaves"):
            leaders = wait_until(
                lambda: [node for node, bridge in self._bridges.items() if bridge.metric("up")],
                MAX_WAIT_S, "a node runs the bridge", 0.2)
            # The instances of a dead node's gRPC clients stay for 30 seconds, even if deregistered.
            if not self._is_long:
                self.apps.retire_providers()
            with leaders[0].killed():
                if self._is_long:
                    self.apps.retire_providers()
                if successors:
                    self.apps.add_successors(successors)
                self._bridge.wait_for(state="running")
                self.apps.stop_retired()
                self.apps.wait_for_calls(self.fault_calls)
            self._wait_for_bridge()

    def _restart_old_system(self, adds_successors: bool = False) -> None:
        with self._step("the old system restarts"):
            self.old.kill()
            self._bridge.wait_for(state="failing")
            self.old.start()
            if adds_successors:
                self.apps.add_successors([self.old.address], keeps_address=True)
            self._wait_for_bridge()
            self.apps.wait_for_calls(self.fault_calls)

    def _cut_link(self, consumers: Addresses, moves_provider: bool) -> None:
        with self._step("the link is cut" + (" as a provider moves" if moves_provider else "")):
            with self._link.cut():
                self._bridge.wait_for(state="failing")
                self.apps.wait_for_calls(self.fault_calls)
                self.apps.move_consumers(consumers)
                if moves_provider:
                    self.apps.retire_providers()
                    self.apps.add_successors(consumers)
                    self.apps.wait_for_calls(SHORT_FAULT)
            self.apps.stop_retired()
            self._wait_for_bridge()

    def _move_provider(self, where: str, keeps_address: bool) -> None:
        with self._step(f"a provider moves {where}"):
            self.apps.retire_providers()
            self.apps.add_successors(self.new, keeps_address)

    def _move_consumers(self, registry: Addresses, where: str) -> None:
        with self._step(f"the consumers move {where}"):
            self.apps.move_consumers(registry)

    def run(self, bridge_to: Callable[[str], Mapping[str, Any]]) -> None:
        """During each kind of fault, each side's consumers have nothing but the bridge's copies."""
        old = [self.old.address]
        with self._step("the bridge is added"):
            self.apps.move_consumers(old)
            self._bridge.add(bridge_to(self._link.address))

        self._move_provider("to Muster", keeps_address=True)
        if self.clients_fail_over:
            self._kill_leader(successors=self.new)
            self._restart_old_system()
        else:
            self._kill_leader()
            with self._step("its successor registers"):
                self.apps.add_successors(self.new)
        self._cut_link(old, moves_provider=True)
        self._move_consumers(self.new, "to Muster")

        if self.clients_fail_over:
            self._kill_leader()
        else:
            self.apps.retire_providers()
        self._restart_old_system(adds_successors=True)
        # The bridge keeps the copy of a provider that has left during an outage for 30 seconds.
        self._cut_link(self.new, moves_provider=self._is_long)
        self._move_consumers(old, "back")

        self._move_consumers(self.new, "again")
        if not self._is_long:
            self._move_provider("again", keeps_address=False)
        self._move_provider("again", keeps_address=True)
        with self._step("the bridge and the old system are removed"):
            self._bridge.wait_for(remoteProviders=0)
            self._wait_for_bridge()
            self._bridge.call("POST", "/cutover").ok()
            self._bridge.remove(consumersMoved="true")
            self.old.kill()
            self.apps.wait_for_calls(self.fault_calls)
        assert_no_failures(self.apps)
