"""Three nodes that serve Consul's API."""

import contextlib
import json
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from clients.support.accounts import ask
from harness.support.assertions import becomes, same
from harness.support.cluster import Cluster
from harness.support.consul_api import MAX_WAIT_S, Api, ConsulPorts
from harness.support.server import CLUSTER_OFFSET, Server, wait_until
from system.cluster.network import Loopback

SETTINGS = {"consul.trusted-proxies": "127.0.0.1/32", "consul.session-ttl-min": 1000,
            "consul.deregister-after-min": 1000, "consul.check-update-interval": 3000,
            # Leaves the file descriptors to the queries that wait.
            "server.grpc.max-connections": 1000}


class ConsulCluster:
    def __init__(self, members: Cluster, ports: list[ConsulPorts], token: str) -> None:
        self.members, self.ports = members, ports
        self.nodes: list[Server] = members.nodes
        self.apis = [own.api.but(token=token) for own in ports]
        self.peers = [f"{node.host}:{node.port + CLUSTER_OFFSET}" for node in self.nodes]

    def living(self) -> list[Api]:
        return [api for api, node in zip(self.apis, self.nodes, strict=True) if node.running()]

    def everywhere(self, read: Callable[[Api], Any], expected: object) -> None:
        for api in self.living():
            becomes(partial(read, api), expected)

    def leader(self) -> int:
        """Its number, once all that run name the same one of them."""
        named: set[str] = set()

        def agree() -> bool:
            nonlocal named
            named = {api.get("/v1/status/leader") for api in self.living()}
            return any(named == {peer} and node.running()
                       for peer, node in zip(self.peers, self.nodes, strict=True))

        wait_until(agree, MAX_WAIT_S, lambda: f"one leader, not {named}", 0.1)
        return self.peers.index(named.pop())

    def revive(self) -> None:
        self.members.start(self.members.dead())
        self.everywhere(lambda api: api.call("GET", "/v1/kv/none?consistent").status, 404)

    @contextlib.contextmanager
    def without(self, *numbers: int) -> Iterator[None]:
        self.members.kill9([self.nodes[number] for number in numbers])
        try:
            yield
        finally:
            self.revive()

    def dig_as(self, number: int, *words: str) -> str:
        """What dig prints with these arguments."""
        done = subprocess.run(
            ["dig", "@127.0.0.1", "-p", str(self.ports[number].dns_port), "+time=15", *words],
            capture_output=True, text=True, timeout=MAX_WAIT_S, check=False)
        same(done.returncode, 0)
        return done.stdout

    def dig(self, number: int, name: str, kind: str = "A") -> list[str]:
        return sorted(self.dig_as(number, "+short", name, kind).splitlines())

    def nacos_ips(self, number: int, service: str) -> list[str]:
        response = ask(self.nodes[number], "GET", "/v1/ns/instance/list", serviceName=service)
        return sorted(host["ip"] for host in json.loads(response)["hosts"])

    def nacos_register(self, number: int, service: str, ip: str) -> None:
        """An instance that needs no beats while the tests run."""
        lasting = {"preserved.heart.beat.timeout": "900000",
                   "preserved.ip.delete.timeout": "900000"}
        becomes(lambda: ask(self.nodes[number], "POST", "/v1/ns/instance", ip=ip, port="80",
                            serviceName=service, metadata=json.dumps(lasting)), "ok")


@contextlib.contextmanager
def three_nodes(label: str, settings: Mapping[str, object], token: str = "",
                names: Sequence[str] = ()) -> Iterator[ConsulCluster]:
    """Without `names`, the members share one catalog node."""
    with contextlib.ExitStack() as stack:
        network = stack.enter_context(contextlib.closing(Loopback(3)))
        ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in range(3)]
        members = Cluster.on_network(network, f"consul-{label}")
        stack.callback(members.close)
        for node, own in zip(members.nodes, ports, strict=True):
            named = {**own.settings, **SETTINGS, **settings}
            node.args += [f"--{name}={value}" for name, value in named.items()]
        for node, name in zip(members.nodes, names, strict=False):
            node.args.append(f"--consul.node-name={name}")
        cluster = ConsulCluster(members, ports, token)
        cluster.revive()
        yield cluster
        for node in cluster.nodes:
            assert node.running() and node.stop(MAX_WAIT_S) == 0, node.log_tail()


def addresses(entries: list[Any]) -> list[str]:
    """Of an answer of health/service."""
    return sorted(entry["Service"]["Address"] or entry["Node"]["Address"] for entry in entries)


def passing(api: Api, service: str) -> list[str]:
    return addresses(api.get(f"/v1/health/service/{service}?passing"))


def statuses(api: Api, service: str) -> list[str]:
    return [check["Status"] for check in api.get(f"/v1/health/checks/{service}")]


def register(api: Api, name: str, **more: object) -> None:
    api.put("/v1/agent/service/register", {"Name": name, "Port": 80, **more})


def locked(api: Api, key: str, **session: object) -> str:
    """The new session that holds it."""
    made = api.put("/v1/session/create", session)["ID"]
    same(api.put(f"/v1/kv/{key}?acquire={made}", "held"), True)
    return made


def holder(api: Api, key: str) -> str | None:
    return api.get(f"/v1/kv/{key}")[0].get("Session")


def shows(cluster: ConsulCluster, service: str, *expected: str) -> None:
    cluster.everywhere(lambda api: statuses(api, service), list(expected))


def fill(api: Api, name: str) -> None:
    """Something of each kind."""
    register(api, name, Tags=["a"], Meta={"b": "c"}, Check={"TTL": "1h", "Status": "warning"})
    api.put("/v1/catalog/register", {"Node": name, "Address": "127.0.30.2",
                                     "Service": {"Service": name, "Port": 81}})
    api.put(f"/v1/kv/{name}/bytes?flags={2**64 - 1}", bytes(range(256)))
    locked(api, f"{name}/lock", Name=name)
    api.ok("POST", "/v1/query", {"Name": name, "Service": {"Service": name}})
    api.put("/v1/config", {"Kind": "service-defaults", "Name": name, "Protocol": "http"})


def contents(api: Api, name: str) -> dict[str, Any]:
    return {path: api.get(f"/v1/{path}") for path in (
        f"kv/{name}?recurse&consistent", f"health/service/{name}", "session/list", "query",
        "config/service-defaults", "agent/services", "agent/checks")}
