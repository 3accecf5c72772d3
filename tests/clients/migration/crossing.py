"""Two services whose calls cross a bridge in opposite directions."""

import contextlib
import functools
from collections.abc import Callable

from apis.bridge.support import MAX_WAIT_S, Bridge, Registry, eventually, findings
from clients.migration.applications import (
    Addresses,
    Application,
    Deployment,
    assert_no_failures,
    step,
)
from clients.migration.old_clusters import Fault, OldCluster
from harness.support.cluster import Cluster
from harness.support.consul_api import Api
from harness.support.http_client import fetch
from harness.support.server import wait_until


class NacosSide:
    """The old system or Muster, as Nacos' clients use it."""

    def __init__(self, addresses: Addresses) -> None:
        self.addresses = addresses
        self._registry = Registry.log_in(addresses[0])

    def serving_ports(self, service: str) -> list[int]:
        return self._registry.ports(service)

    def drain(self, service: str, port: int) -> None:
        """Registers the provider as disabled, as Spring Cloud Alibaba does for the status DOWN."""
        self._registry.instance("POST", service, port, enabled="false")

    def drained_ports(self, service: str) -> list[int]:
        listed = self._registry.call("GET", "/v1/ns/catalog/instances", serviceName=service,
                                     clusterName="DEFAULT", pageNo=1, pageSize=100)
        return [host["port"] for host in listed.ok().json["list"] if not host["enabled"]]


class ConsulSide:
    """The old system or Muster, as Consul's clients use it."""

    def __init__(self, api: Api) -> None:
        self.addresses: Addresses = [api.address]
        self._api = api

    def serving_ports(self, service: str) -> list[int]:
        return [entry["Service"]["Port"]
                for entry in self._api.get(f"/v1/health/service/{service}?passing")]

    def drain(self, service: str, port: int) -> None:
        """Starts maintenance, as Spring Cloud Consul does for the status OUT_OF_SERVICE."""
        self._api.put(f"/v1/agent/service/maintenance/{service}-{port}?enable=true")

    def drained_ports(self, service: str) -> list[int]:
        return [entry["Service"]["Port"] for entry in self._api.get(f"/v1/health/service/{service}")
                if any(check["Status"] == "critical" for check in entry["Checks"])]


type Side = NacosSide | ConsulSide


class Service:
    """At first, its providers are on one side, and its consumer has only their copies."""

    def __init__(self, stack: contextlib.ExitStack, application: Application,
                 providers: Side, consumers: Side) -> None:
        self.name = application.name
        self.apps = Deployment(stack, [application], providers.addresses)
        self.providers, self.consumers = providers, consumers

    def start_consumer(self) -> None:
        self.apps.move_consumers(self.consumers.addresses)

    def wait_for_copies(self) -> None:
        eventually(lambda: len(self.consumers.serving_ports(self.name)), 2)


class Crossing:
    def __init__(self, stack: contextlib.ExitStack, application_named: Callable[[str], Application],
                 old_cluster: OldCluster, cluster: Cluster, old: Side, new: Side) -> None:
        self._old_cluster, self._old, self._new = old_cluster, old, new
        self._services = [Service(stack, application_named("orders"), old, new),
                          Service(stack, application_named("payments"), new, old)]
        self._deployments = [service.apps for service in self._services]
        self._bridges = [Bridge(Registry.log_in(node.address)) for node in cluster.nodes]
        self._bridge = self._bridges[0]
        with self._step("the bridge is added"):
            self._bridge.add(old_cluster.bridge_settings())
            for service in self._services:
                service.wait_for_copies()
                service.start_consumer()
            self._wait_for_bridge()

    def _step(self, name: str) -> contextlib.AbstractContextManager[None]:
        return step(name, *self._deployments)

    def _problems(self) -> list[str]:
        return findings(self._bridge.status()["problems"])

    def _wait_for_bridge(self) -> None:
        self._bridge.wait_for(state="running", problems=[])
        eventually(self._bridge.differences, [])

    def _wait_for_report(self, fault: Fault) -> None:
        """The bridge works, and blames the first member and nothing else."""
        address = self._old_cluster.members[0].link.address
        reason = self._old_cluster.REASONS[fault]

        def is_reported() -> bool:
            problems = self._problems()
            return len(problems) == 1 and address in problems[0] and reason in problems[0]

        self._bridge.wait_for(state="running")
        wait_until(is_reported, MAX_WAIT_S,
                   lambda: f"only {address} is reported ({reason}): {self._problems()}", 0.2)

    def _add_providers(self) -> None:
        for service in self._services:
            service.apps.add_providers(service.providers.addresses)

    def _retire_providers(self) -> None:
        for apps in self._deployments:
            apps.retire_providers()

    def _change_leader(self) -> None:
        """Drains the node, because Spring Cloud Consul would fail if its one server were killed."""
        def leaders() -> list[Registry]:
            return [bridge.muster for bridge in self._bridges if bridge.metric("up")]

        former = wait_until(leaders, MAX_WAIT_S, "a node runs the bridge", 0.2)[0]
        fetch("POST", f"http://{former.address}/muster/v1/cluster/members/drain",
              query={"address": former.address}, token=former.token).ok()
        wait_until(lambda: set(leaders()) - {former}, MAX_WAIT_S, "another node runs it", 0.2)

    def outlast(self, fault: Fault, fault_calls: int) -> None:
        """All providers are replaced during the fault, so outdated copies do not pass."""
        with self._old_cluster.first_member(fault):
            with self._step(f"providers start as the bridge's member gets the fault {fault}"):
                self._add_providers()
            with self._step("providers leave"):
                self._retire_providers()
            # A new leader knows nothing of the fault, and considers the first URL again.
            with self._step("providers start as Muster's leader changes"):
                self._change_leader()
                self._add_providers()
            with self._step("the last of the first providers leave"):
                self._retire_providers()
            with self._step("the fault lasts, and the consumers restart"):
                self._deployments[0].wait_for_calls(fault_calls)
                for service in self._services:
                    service.start_consumer()
                self._wait_for_report(fault)
                print(f"    {self._problems()}")
        with self._step("the member recovers"):
            self._wait_for_bridge()
        assert_no_failures(*self._deployments)

    @staticmethod
    def _drain(source: Side, target: Side, service: str, port: int) -> None:
        source.drain(service, port)
        # A bridge that has not copied the drain could not keep it by mistake.
        eventually(functools.partial(target.drained_ports, service), [port])

    def move_drained_providers(self) -> None:
        """Each provider drains, stops, and starts at its address on the other side. The second
        round takes it back, and so away from its consumer."""
        for direction in ("to its consumer", "back"):
            for service in self._services:
                source = service.providers
                target = service.providers = self._new if source is self._old else self._old
                drain = functools.partial(self._drain, source, target)
                for _ in range(2):
                    with self._step(f"a provider of {service.name} drains and moves {direction}"):
                        service.apps.retire_providers(drain)
                        service.apps.add_successors(target.addresses, keeps_address=True)
            self._wait_for_bridge()
        assert_no_failures(*self._deployments)
