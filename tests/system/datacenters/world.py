"""Clusters in several datacenters. Each node has a network namespace of its own."""

import contextlib
import dataclasses
import itertools
import json
import os
import shutil
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from harness.support.cluster import Cluster
from harness.support.commands import run
from harness.support.connection import Connection
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.http_client import metric
from harness.support.server import Server, wait_until
from harness.support.stopping import stop_cleanly
from system.cluster.network import Namespaces, Relayed

IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
LINK_PORT = 9850
SETTINGS = {"federation.enabled": "true", "federation.stale-after-seconds": 2,
            "consul.enabled": "true", "consul.check-networks": "127.0.0.0/8",
            "dns.enabled": "true", "storage.partitions": 2, "prometheus.metrics.enabled": "true"}
# An ephemeral instance with this metadata needs no heartbeats during a test.
LASTING = {"preserved.heart.beat.timeout": "900000", "preserved.ip.delete.timeout": "900000"}


def becomes(read: Callable[..., object], wanted: object) -> None:
    wait_until(lambda: read() == wanted, MAX_WAIT_S, lambda: f"{wanted!r}, not {read()!r}", 0.05)


@dataclasses.dataclass
class Node:
    server: Server
    place: int
    token: str = ""

    @property
    def consul(self) -> Api:
        return Api(8500, host=self.server.host)

    def ask(self, method: str, path: str, **values: Any) -> tuple[int, str]:
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        with contextlib.closing(Connection(self.server.address, MAX_WAIT_S)) as to:
            status, text = to.call(method, path, headers, **values)
        return status, text

    def call(self, method: str, path: str, **values: Any) -> Any:
        status, text = self.ask(method, path, **values)
        assert status == 200, f"{method} {path} {values}: {status} {text}"
        return json.loads(text) if text.startswith("{") else text

    def run(self, *words: str, typed: bytes = b"", env: Mapping[str, str] | None = None
            ) -> tuple[int, str]:
        done = subprocess.run(
            [Path(self.server.binary).with_name("musterctl"), *words, "--node",
             self.server.address], input=typed, capture_output=True, timeout=2 * MAX_WAIT_S,
            check=False, env={**os.environ, "MUSTER_TOKEN": self.token, **(env or {})})
        return done.returncode, (done.stderr if done.returncode else done.stdout).decode()

    def federation(self, *words: str, **options: Any) -> str:
        code, text = self.run("federation", *words, **options)
        assert code == 0, f"musterctl federation {words}: {text}"
        return text

    def refuses(self, *words: str, says: str, **options: Any) -> None:
        code, text = self.run("federation", *words, **options)
        assert code != 0 and says in text, f"musterctl federation {words}: {code} {text}"

    def status(self) -> Any:
        return self.call("GET", "/muster/v1/federation/status")

    def link(self, name: str) -> Any:
        return next((one for one in self.status()["links"] if one["name"] == name), {})

    def wait_for_link(self, name: str, state: str | None) -> None:
        becomes(lambda: self.link(name).get("state"), state)

    def wait_for_warning(self, part: str) -> None:
        wait_until(lambda: any(part in one for one in self.status()["warnings"]), MAX_WAIT_S,
                   lambda: f"the warning {part!r} in {self.status()['warnings']}", 0.05)

    def conflicts(self) -> dict[str, str]:
        """The kept content by data ID. That of a removal is empty."""
        listed = self.call("GET", "/muster/v1/federation/conflicts")["conflicts"]
        return {one["dataId"]: "" if one["removed"]
                else self.federation("conflicts", "--show", one["id"]) for one in listed}

    def erase(self) -> None:
        self.server.kill9()
        shutil.rmtree(self.server.data)
        self.server.data.mkdir()

    def restore(self, archive: Path, *options: str) -> None:
        self.erase()
        run(Path(self.server.binary).with_name("musterctl"), "restore", archive,
            "--data", self.server.data, *options)
        self.server.start()

    def homes(self) -> dict[str, str]:
        return {one["namespace"]: one["home"] for one in self.status()["namespaces"]}

    def metric(self, series: str) -> float:
        return metric(self.server, series)

    def publish(self, space: str, name: str, content: str) -> tuple[int, str]:
        """An empty content removes the config. The name is its group too."""
        return self.ask("POST" if content else "DELETE", "/nacos/v1/cs/configs", tenant=space,
                        group=name, dataId=name, content=content)

    def write(self, space: str, name: str, content: str) -> None:
        becomes(lambda: self.publish(space, name, content), (200, "true"))

    def configs(self, space: str) -> dict[str, str] | None:
        status, text = self.ask("GET", "/nacos/v1/cs/configs", tenant=space, search="accurate",
                                dataId="", group="", pageNo=1, pageSize=500)
        items = json.loads(text)["pageItems"] if status == 200 else None
        return None if items is None else {one["dataId"]: one["content"] for one in items}

    def register(self, service: str, ip: str, metadata: Mapping[str, str] | None = None,
                 method: str = "POST") -> None:
        becomes(lambda: self.ask(method, "/nacos/v1/ns/instance", serviceName=service, ip=ip,
                                 port=80, metadata=json.dumps({**LASTING, **(metadata or {})})),
                (200, "ok"))

    def hosts(self, service: str) -> list[str]:
        """As `IP`, `IP@HOME` or `IP@HOME?`, which is stale."""
        def named(host: Any) -> str:
            home = host["metadata"].get("muster.datacenter")
            stale = "?" if host["metadata"].get("muster.stale") else ""
            return f"{host['ip']}@{home}{stale}" if home else host["ip"]
        found = self.call("GET", "/nacos/v1/ns/instance/list", serviceName=service)
        return sorted(map(named, found["hosts"]))

    def dig(self, name: str, kind: str = "A") -> list[str]:
        return dig(self.server.host, name, kind)


def dig(host: str, name: str, kind: str) -> list[str]:
    return run("dig", f"@{host}", "-p", 8600, "+short", "+time=15", name, kind).splitlines()


@dataclasses.dataclass
class World:
    network: Any
    sites: dict[str, list[Node]]
    clusters: dict[str, Cluster]

    def __getitem__(self, name: str) -> Node:
        return next(one for one in self.sites[name] if one.server.running())

    def link_all(self) -> None:
        for one, other in itertools.combinations(self.sites, 2):
            self[other].federation("add", typed=self[one].federation("token").encode())
        self.wait_for_links()

    def wait_for_links(self) -> None:
        for one, other in itertools.permutations(self.sites, 2):
            self[one].wait_for_link(other, "connected")

    def between(self, sender: str, receiver: str) -> list[tuple[int, int]]:
        return [(a.place, b.place) for a in self.sites[sender] for b in self.sites[receiver]]

    def isolate(self, name: str) -> None:
        for other in self.sites.keys() - {name}:
            for line in self.between(name, other):
                self.network.cut_both(*line)

    def leader(self, name: str) -> Node:
        wait_until(self[name].consul.has_leader, MAX_WAIT_S, "a leader")
        host = self[name].consul.get("/v1/status/leader").split(":")[0]
        return next(one for one in self.sites[name] if one.server.host == host)


@contextlib.contextmanager
def datacenters(sizes: Mapping[str, int], settings: Mapping[str, object] | None = None,
                has_relay: bool = False,
                of_node: Callable[[int], Mapping[str, object]] = lambda _: {}) -> Iterator[World]:
    """They are not linked yet. With a relay, the links can be slowed and torn, but not cut."""
    count = sum(sizes.values())
    with contextlib.ExitStack() as stack:
        network = stack.enter_context(contextlib.closing(
            Relayed(count, LINK_PORT) if has_relay else Namespaces(count)))
        world, places = World(network, {}, {}), enumerate(network.places)
        for name, size in sizes.items():
            world.sites[name] = [
                Node(stack.enter_context(contextlib.closing(Server(
                    name=f"{name}-n{place}", host=host, port=port, wrap=wrap, ready_s=MAX_WAIT_S,
                    args=network.node_arguments if size > 1 or has_relay else (),
                    settings={**SETTINGS, "muster.datacenter": name, **(settings or {}),
                              **of_node(place)}))), place)
                for place, (host, port, wrap) in itertools.islice(places, size)]
            world.clusters[name] = Cluster([one.server for one in world.sites[name]],
                                           standalone=size == 1)
            world.clusters[name].start()
            if size > 1:
                world.clusters[name].wait_all_up()
        yield world
        stop_cleanly(one.server for site in world.sites.values() for one in site)
