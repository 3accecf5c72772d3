"""No call fails and no list is empty while real applications move across a bridge."""

import contextlib
import functools
from collections.abc import Iterator

import pytest

from apis.bridge.support import BRIDGING, MANAGEMENT, PASSWORD, Registry, eventually, nacos_at
from clients.migration import old_clusters, old_systems
from clients.migration.applications import DUBBO_HOST, Addresses, Application, Deployment
from clients.migration.crossing import ConsulSide, Crossing, NacosSide
from clients.migration.migration import LONG_FAULT, SHORT_FAULT, Migration
from clients.migration.old_clusters import Fault
from clients.support import java_apps
from harness.support.cluster import READY_S, Cluster
from harness.support.consul_api import Api, ConsulPorts
from harness.support.server import Server
from system.cluster.network import APPLICATIONS, enter_own_network, missing_for_namespaces

# The load balancer's cache would hide a list that is empty for less than 35 seconds.
SPRING = {"server.address": "127.0.0.1", "spring.cloud.loadbalancer.cache.enabled": "false",
          "spring.cloud.loadbalancer.retry.enabled": "false"}


def sdk_settings(servers: Addresses) -> dict[str, str]:
    return {"serverAddr": ",".join(servers), "username": "nacos", "password": PASSWORD}


def alibaba_settings(servers: Addresses) -> dict[str, str]:
    settings = {"server-addr": ",".join(servers), "username": "nacos", "password": PASSWORD,
                "config.enabled": "false", "config.import-check.enabled": "false",
                "discovery.ip": "127.0.0.1", "discovery.graceful-shutdown-wait-time": "0"}
    return SPRING | {f"spring.cloud.nacos.{name}": value for name, value in settings.items()}


def dubbo_settings(servers: Addresses) -> dict[str, str]:
    backup = f"&backup={','.join(servers[1:])}" if servers[1:] else ""
    url = f"nacos://{servers[0]}?username=nacos&password={PASSWORD}{backup}"
    return {"dubbo.registry.address": url, "dubbo.protocol.host": DUBBO_HOST,
            "dubbo.application.qos-enable": "false", "dubbo.service.shutdown.wait": "1000",
            # Otherwise the list of the interface would stand in for an empty one.
            "dubbo.application.service-discovery.migration": "FORCE_APPLICATION"}


def consul_settings(servers: Addresses, own_host: str = "127.0.0.1") -> dict[str, str]:
    host, port = servers[0].split(":")
    settings = {"host": host, "port": port, "config.enabled": "false",
                "discovery.acl-token": MANAGEMENT, "discovery.query-passing": "true",
                "discovery.prefer-ip-address": "true", "discovery.ip-address": own_host,
                "discovery.health-check-path": "/name", "discovery.health-check-interval": "1s"}
    return (SPRING | {"server.address": own_host}
            | {f"spring.cloud.consul.{name}": value for name, value in settings.items()})


def plain_sdks(*other_services: str) -> list[Application]:
    homes = java_apps.plain_sdks()
    return [Application(name, home, "sdk", sdk_settings, (*homes, *other_services))
            for name, home in homes.items()]


@pytest.fixture(scope="module")
def own_network() -> None:
    """The frameworks, the SDK 1.4 and a real Nacos listen on all interfaces."""
    if missing := missing_for_namespaces():
        pytest.skip(missing)
    java_apps.plain_sdks()
    java_apps.frameworks()
    enter_own_network()


@pytest.fixture
def stack(own_network: None, clean_up_on_sigterm: None) -> Iterator[contextlib.ExitStack]:
    with contextlib.ExitStack() as entered:
        yield entered


def leave_nacos(stack: contextlib.ExitStack, applications: list[Application],
                fault_calls: int) -> None:
    old = stack.enter_context(old_systems.nacos())
    cluster = stack.enter_context(Cluster.on_loopback(3, name="migration", settings=BRIDGING))
    apps = Deployment(stack, applications, [old.address])
    registry = Registry.log_in(old.address)
    eventually(lambda: {len(registry.ports(app.name)) for app in applications}, {2})
    Migration(apps, old, cluster, [node.address for node in cluster.nodes], fault_calls).run(
        lambda address: nacos_at(address, sharedGroups=["dubbo", "mapping"]))


def muster_with_consul_api(stack: contextlib.ExitStack) -> tuple[Cluster, Api]:
    ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in range(3)]
    cluster = stack.enter_context(Cluster([Server(name="migration", ready_s=READY_S, settings={
        **BRIDGING, **each.settings, "consul.acl.tokens.initial-management": MANAGEMENT,
        "consul.acl.tokens.dns": MANAGEMENT,
        "consul.check-networks": f"127.0.0.0/8,{APPLICATIONS}/32"}) for each in ports]))
    return cluster, ports[0].api.but(token=MANAGEMENT)


def across_nacos(stack: contextlib.ExitStack, sdk: str) -> Crossing:
    home = java_apps.plain_sdks()[sdk]
    old = old_clusters.NacosCluster(stack)
    cluster = stack.enter_context(Cluster.on_loopback(3, name="migration", settings=BRIDGING))
    return Crossing(stack, lambda name: Application(name, home, "sdk", sdk_settings, (name,)),
                    old, cluster, NacosSide([old.address]),
                    NacosSide([node.address for node in cluster.nodes]))


def across_consul(stack: contextlib.ExitStack) -> Crossing:
    home = java_apps.frameworks()["spring-cloud-consul"]
    old = old_clusters.ConsulCluster(stack)
    cluster, api = muster_with_consul_api(stack)
    # Consul's health checks come from other network namespaces.
    settings = functools.partial(consul_settings, own_host=APPLICATIONS)
    return Crossing(stack, lambda name: Application(name, home, "spring", settings, (name,)),
                    old, cluster, ConsulSide(old.api), ConsulSide(api))


def test_plain_sdks(stack: contextlib.ExitStack) -> None:
    leave_nacos(stack, plain_sdks(), SHORT_FAULT)


@pytest.mark.long
def test_frameworks_and_long_faults(stack: contextlib.ExitStack) -> None:
    homes, sdks = java_apps.frameworks(), plain_sdks("spring")
    leave_nacos(stack, [
        *sdks, Application("spring", homes["spring-cloud-alibaba"], "spring", alibaba_settings,
                           sdks[0].calls),
        Application("dubbo", homes["dubbo"], "dubbo", dubbo_settings, ("dubbo",), shares_jvm=False),
    ], LONG_FAULT)


@pytest.mark.long
def test_spring_cloud_consul(stack: contextlib.ExitStack) -> None:
    home = java_apps.frameworks()["spring-cloud-consul"]
    old = stack.enter_context(old_systems.consul())
    cluster, api = muster_with_consul_api(stack)
    apps = Deployment(stack, [Application("shop", home, "spring", consul_settings, ("shop",))],
                      [old.address])
    eventually(lambda: len(Api(old.port, MANAGEMENT).get("/v1/health/service/shop?passing")), 2)
    Migration(apps, old, cluster, [api.address], LONG_FAULT, clients_fail_over=False).run(
        lambda address: {"system": "CONSUL",
                         "connection": {"urls": [address], "secret": MANAGEMENT}})


def test_short_fault_of_a_nacos_member(stack: contextlib.ExitStack) -> None:
    across_nacos(stack, "java3").outlast("empty", SHORT_FAULT)


@pytest.mark.long
@pytest.mark.parametrize("fault", old_clusters.FAULTS)
def test_faulty_nacos_member(stack: contextlib.ExitStack, fault: Fault) -> None:
    across_nacos(stack, "java3").outlast(fault, LONG_FAULT)


@pytest.mark.long
@pytest.mark.parametrize("fault", old_clusters.FAULTS)
def test_faulty_consul_member(stack: contextlib.ExitStack, fault: Fault) -> None:
    across_consul(stack).outlast(fault, LONG_FAULT)


@pytest.mark.long
def test_draining_nacos_deployments(stack: contextlib.ExitStack) -> None:
    # This SDK registers over HTTP, so the test can send the drain in its place.
    across_nacos(stack, "java1").move_drained_providers()


@pytest.mark.long
def test_draining_consul_deployments(stack: contextlib.ExitStack) -> None:
    across_consul(stack).move_drained_providers()
