"""A registration that a node has acknowledged is visible at once in all its APIs. Nothing waits."""

import contextlib
import subprocess
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from support.api_nodes import MAX_WAIT_S
from support.cluster import Cluster
from support.consul_api import Api, ConsulPorts, consul_node
from support.server import Server, wait_until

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


def a_standalone_node_shows_registrations_at_once() -> None:
    with consul_node("visibility", {}) as (server, ports):
        use_all_kinds(server, ports)


def each_member_shows_its_registrations_at_once() -> None:
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in range(3)]
        servers = [Server(name="visibility", settings=each.settings) for each in ports]
        stack.enter_context(Cluster(servers)).wait_all_up()
        for server, own in zip(servers, ports, strict=True):
            use_all_kinds(server, own)


CHECKS = [a_standalone_node_shows_registrations_at_once,
          each_member_shows_its_registrations_at_once]
