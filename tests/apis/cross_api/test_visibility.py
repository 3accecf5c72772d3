"""A registration that a node has acknowledged is visible at once in all its APIs. Nothing waits."""

import contextlib
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from urllib.parse import quote

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.cluster import Cluster
from harness.support.consul_api import Api, ConsulPorts, consul_node
from harness.support.http_client import receive
from harness.support.server import CLUSTER_OFFSET, Server, wait_until

ROUNDS = 6
INSTANCE = "/nacos/v1/ns/instance"


def listed_ports(server: Server, ports: ConsulPorts, service: str) -> dict[str, list[int]]:
    def by_dns(domain: str) -> list[int]:
        lines = subprocess.check_output(
            ["dig", "@127.0.0.1", "-p", str(ports.dns_port), "+time=15", "+short",
             f"{service}.{domain}", "SRV"], text=True, timeout=MAX_WAIT_S).splitlines()
        return [int(line.split()[2]) for line in lines]

    return {
        "Consul": [one["ServicePort"] for one in ports.api.get(f"/v1/catalog/service/{service}")],
        "Nacos": [one["port"] for one in
                  Api(server.port).get(f"{INSTANCE}/list?serviceName={service}")["hosts"]],
        "Consul's DNS": by_dns("service.consul"), "DNS": by_dns("svc.muster.local")}


def register_and_remove(server: Server, ports: ConsulPorts, kind: str) -> None:
    """The rounds follow each other within the interval in which changes are batched."""
    service, nacos = f"{kind}-{server.port}", Api(server.port)

    def expect(wanted: list[int]) -> None:
        found = listed_ports(server, ports, service)
        assert all(each == wanted for each in found.values()), f"{service}: {found}, not {wanted}"

    for port in range(9000, 9000 + ROUNDS):
        instance = (f"{INSTANCE}?serviceName={service}&ip=127.0.0.2&port={port}"
                    f"&ephemeral={str(kind == 'ephemeral').lower()}")
        if kind == "consul":
            ports.api.put("/v1/agent/service/register",
                          {"Name": service, "Address": "127.0.0.2", "Port": port})
        else:
            nacos.ok("POST", instance)
        expect([port])
        if kind == "consul":
            ports.api.put(f"/v1/agent/service/deregister/{service}")
        else:
            nacos.ok("DELETE", instance)
        expect([])


def use_all_kinds(server: Server, ports: ConsulPorts) -> None:
    wait_until(ports.api.has_leader, MAX_WAIT_S, "Consul's API answers")
    # A probe would turn the persistent instances unhealthy, and DNS would leave them out.
    Api(server.port).ok(
        "PUT", "/nacos/v1/ns/operator/switches?entry=healthCheckEnabled&value=false")
    with ThreadPoolExecutor() as pool:
        list(pool.map(partial(register_and_remove, server, ports),
                      ("ephemeral", "persistent", "consul")))


def test_a_standalone_node_shows_registrations_at_once() -> None:
    with consul_node("visibility", {}) as (server, ports):
        use_all_kinds(server, ports)


@contextlib.contextmanager
def three_members() -> Iterator[tuple[Cluster, dict[Server, ConsulPorts]]]:
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in range(3)]
        servers = [Server(name="visibility", settings=each.settings) for each in ports]
        cluster = stack.enter_context(Cluster(servers))
        cluster.wait_all_up()
        yield cluster, dict(zip(servers, ports, strict=True))


def test_each_member_shows_its_registrations_at_once() -> None:
    with three_members() as (_, ports):
        for server, own in ports.items():
            use_all_kinds(server, own)


def test_a_member_that_lags_hides_what_it_has_deregistered() -> None:
    """The member learns of the service and of the deregistration at nearly the same time."""
    with three_members() as (cluster, ports):
        first = ports[cluster.nodes[0]].api
        wait_until(first.has_leader, MAX_WAIT_S, "a leader")
        leader = first.get("/v1/status/leader")
        other, lagging = (each for each in cluster.nodes
                          if leader != f"{each.host}:{each.port + CLUSTER_OFFSET}")
        for number in range(20):
            service = f"lagging-{number}"
            query = f"?serviceName={service}&ip=127.0.0.2&port=9000&ephemeral=false"
            with lagging.paused():
                Api(other.port).ok("POST", INSTANCE + query)
                connection = Api(lagging.port).send("DELETE", INSTANCE + query)
            assert receive(connection).status == 200
            assert Api(lagging.port).get(f"{INSTANCE}/list{query}")["hosts"] == [], service


def test_a_stalled_member_does_not_repeat_a_registration() -> None:
    """The forwarded registration times out, and reaches the member when it runs again."""
    place = "ip=127.0.0.2&port=9000"
    lasting = quote('{"preserved.ip.delete.timeout":"3600000"}')

    def is_listed(server: Server, service: str) -> bool:
        return bool(Api(server.port).get(f"{INSTANCE}/list?serviceName={service}")["hosts"])

    with three_members() as (cluster, _):
        responsible = Api(cluster.nodes[0].port).get(
            f"/nacos/v1/ns/operator/distro/client?{place}")["responsibleServer"]
        stalled = next(each for each in cluster.nodes if each.address == responsible)
        asked = Api(next(each for each in cluster.nodes if each is not stalled).port)
        with stalled.paused():
            asked.ok("POST", f"{INSTANCE}?serviceName=gone&{place}&metadata={lasting}")
            asked.ok("DELETE", f"{INSTANCE}?serviceName=gone&{place}")
        # This one travels behind the others.
        asked.ok("POST", f"{INSTANCE}?serviceName=marker&{place}")
        for server in cluster.nodes:
            wait_until(partial(is_listed, server, "marker"), MAX_WAIT_S, "the marker is listed")
        wait_until(lambda: not any(is_listed(each, "gone") for each in cluster.nodes),
                   MAX_WAIT_S, "no member lists the deregistered instance")
