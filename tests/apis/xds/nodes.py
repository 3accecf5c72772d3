"""Nodes that serve xDS, and the requests that fill them."""

import contextlib
import dataclasses
import json
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.consul_api import Api, ConsulPorts
from harness.support.http_client import metric
from harness.support.server import Server, free_port, wait_until
from harness.support.stopping import stop_cleanly

# A tenth of the requests. Chance leaves this range less than once in a billion runs.
REQUESTS, TENTH = 800, range(30, 140)


@dataclasses.dataclass
class Node:
    server: Server
    xds_host: str
    xds_port: int
    consul: Api
    all_xds_hosts: list[str]
    token: str = ""

    def call(self, method: str, path: str, **values: Any) -> Any:
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        with contextlib.closing(Connection(self.server.address, MAX_WAIT_S)) as to:
            status, text = to.call(method, path, headers, **values)
        assert status == 200, f"{method} {path} {values}: {status} {text}"
        return json.loads(text) if text.startswith("{") else text

    def define(self, service: str, metadata: Mapping[str, str] | None = None, **more: Any) -> None:
        """A service of persistent instances whose health no check changes."""
        where = {key: more[key] for key in ("namespaceId", "groupName") if key in more}
        self.call("POST", "/nacos/v3/admin/ns/service", serviceName=service, ephemeral=False,
                  metadata=json.dumps(metadata or {}), **more)
        self.call("PUT", "/nacos/v3/admin/ns/cluster", serviceName=service, clusterName="DEFAULT",
                  checkPort=1, useInstancePort4Check=True, healthChecker='{"type":"NONE"}', **where)

    def register(self, service: str, port: int, metadata: Mapping[str, str] | None = None,
                 **more: Any) -> None:
        self.call("POST", "/nacos/v3/admin/ns/instance", serviceName=service, port=port,
                  metadata=json.dumps(metadata or {}),
                  **{"ip": "127.0.0.1", "ephemeral": False, **more})

    def two_versions(self, service: str, v1: int, v2: int, **more: Any) -> None:
        self.define(service, **more)
        self.register(service, v1, {"version": "v1"}, **more)
        self.register(service, v2, {"version": "v2"}, **more)

    def put_rule(self, name: str, *documents: object, tenant: str = "") -> None:
        content = "\n---\n".join(one if isinstance(one, str) else json.dumps(one)
                                 for one in documents)
        self.call("POST", "/nacos/v1/cs/configs", group="ISTIO", dataId=name, content=content,
                  tenant=tenant)

    def remove_rule(self, name: str) -> None:
        self.call("DELETE", "/nacos/v1/cs/configs", group="ISTIO", dataId=name)

    def status(self, id_part: str = "") -> Any:
        return self.call("GET", "/muster/v1/xds/status", id=id_part)

    def wait_for_problem(self, *words: str) -> None:
        def problems() -> list[str]:
            return [f"{one['source']}: {one['message']}" for one in self.status()["problems"]]
        wait_until(lambda: any(all(word in one for word in words) for one in problems()),
                   MAX_WAIT_S, lambda: f"{words} in {problems()}")

    def metric(self, series: str) -> float:
        return metric(self.server, series)

    def try_musterctl(self, *words: str, typed: str = "") -> subprocess.CompletedProcess[str]:
        program = Path(self.server.binary).with_name("musterctl")
        return subprocess.run([program, *words], input=typed, capture_output=True, text=True,
                              timeout=MAX_WAIT_S, check=False)

    def musterctl(self, *words: str, typed: str = "") -> str:
        done = self.try_musterctl(*words, typed=typed)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def bootstrap(self, client: str, *flags: str, typed: str = "") -> Any:
        return json.loads(self.musterctl(
            "xds", "bootstrap", client, "--node", ",".join(self.all_xds_hosts),
            "--xds-port", str(self.xds_port), *flags, typed=typed))


def rule(kind: str, **spec: object) -> dict[str, object]:
    return {"apiVersion": "networking.istio.io/v1", "kind": kind, "spec": spec}


def versions(service: str) -> dict[str, object]:
    return rule("DestinationRule", host=service, subsets=[
        {"name": name, "labels": {"version": name}} for name in ("v1", "v2")])


def split(service: str, **weights: int) -> list[dict[str, object]]:
    return [{"destination": {"host": service, "subset": name}, "weight": weight}
            for name, weight in weights.items()]


@contextlib.contextmanager
def nodes(count: int, settings: Mapping[str, object],
          env: Mapping[str, str] | None = None) -> Iterator[list[Node]]:
    """They serve xDS on one port of 127.0.0.1, 127.0.0.2 and so on, because musterctl writes the
    same port for all nodes into a bootstrap file."""
    with contextlib.ExitStack() as stack:
        made = []
        port = free_port()
        hosts = [f"127.0.0.{number + 1}" for number in range(count)]
        for host in hosts:
            consul = stack.enter_context(contextlib.closing(ConsulPorts()))
            server = stack.enter_context(contextlib.closing(Server(
                name="xds", ready_s=MAX_WAIT_S, env=env,
                settings={"xds.enabled": "true", "xds.address": host, "xds.port": port,
                          "storage.partitions": 2, "prometheus.metrics.enabled": "true",
                          **consul.settings, **settings})))
            made.append(Node(server, host, port, consul.api, hosts))
        cluster = Cluster([node.server for node in made], standalone=count == 1)
        cluster.start()
        if count > 1:
            cluster.wait_all_up()
        yield made
        stop_cleanly(node.server for node in made)
