"""Clients for both sides of a bridge, and for the bridge itself."""

import contextlib
import dataclasses
import json
import os
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from harness.support.http_client import Response, fetch
from harness.support.server import Server, wait_until

MAX_WAIT_S = 90
PASSWORD = "nacos-secret-1"
MANAGEMENT = "5f0c8a52-3d0b-4f5e-9c55-0d6f1b7e2a41"
STRICT = {"security.mode": "strict", "security.initial-admin-password": PASSWORD,
          "storage.partitions": 2}
BRIDGING = {**STRICT, "bridge.enabled": "true"}
# The tests send no heartbeats.
LASTING = {"preserved.heart.beat.timeout": "600000", "preserved.ip.delete.timeout": "600000"}
# A sanitized node needs over a second of CPU time to start, so dozens would miss their deadline.
CONCURRENCY = {"limit": 4} if "MUSTER_TEST_SANITIZER_LOG" in os.environ else {}


def eventually(read: Callable[[], object], expected: object) -> None:
    wait_until(lambda: read() == expected, MAX_WAIT_S, lambda: f"{read()} == {expected}", 0.1)


@dataclasses.dataclass(frozen=True)
class Registry:
    """One namespace of a Nacos or a Muster of any version."""

    address: str
    token: str = ""
    namespace: str = "public"

    @classmethod
    def log_in(cls, address: str, namespace: str = "public") -> Registry:
        response = fetch("POST", f"http://{address}/nacos/v1/auth/login",
                         form={"username": "nacos", "password": PASSWORD})
        return cls(address, response.ok().json["accessToken"], namespace)

    def within(self, namespace: str) -> Registry:
        return dataclasses.replace(self, namespace=namespace)

    def call(self, method: str, path: str, headers: Mapping[str, str] | None = None,
             **fields: object) -> Response:
        tenant = "" if self.namespace == "public" else self.namespace
        fields = {"namespaceId": self.namespace, "tenant": tenant, **fields}
        is_post = method == "POST"
        return fetch(method, f"http://{self.address}/nacos{path}", token=self.token,
                     query=None if is_post else fields, form=fields if is_post else None,
                     headers=headers or {})

    def administer(self, method: str, resource: str, **fields: Any) -> None:
        response = self.call(method, f"/v1/ns/{resource}", **fields)
        if response.status == 410:
            response = self.call(method, f"/v3/admin/ns/{resource}", **fields)
        response.ok()

    def instance(self, method: str, service: str, port: int, **fields: object) -> None:
        self.administer(method, "instance", serviceName=service, ip="127.0.0.1", port=port,
                        **fields)

    def register(self, service: str, port: int, metadata: Mapping[str, str] | None = None,
                 **fields: object) -> None:
        self.instance("POST", service, port, metadata=json.dumps({**LASTING, **(metadata or {})}),
                      **fields)

    def deregister(self, service: str, port: int) -> None:
        self.instance("DELETE", service, port)

    def hosts(self, service: str) -> list[dict[str, Any]]:
        listed = self.call("GET", "/v1/ns/instance/list", serviceName=service).ok().json["hosts"]
        return sorted(listed, key=lambda host: host["port"])

    def ports(self, service: str) -> list[int]:
        """Those to which a client sends requests."""
        return [host["port"] for host in self.hosts(service) if host["healthy"]]

    def publish(self, data_id: str, content: str, group: str = "G", **fields: Any) -> Response:
        return self.call("POST", "/v1/cs/configs", dataId=data_id, group=group, content=content,
                         **fields)

    def delete(self, data_id: str) -> Response:
        return self.call("DELETE", "/v1/cs/configs", dataId=data_id, group="G")

    def config(self, data_id: str, group: str = "G") -> str | None:
        response = self.call("GET", "/v1/cs/configs", dataId=data_id, group=group)
        return None if response.status in (404, 409) else response.ok().text


def nacos_at(address: str, *namespaces: str, **fields: object) -> dict[str, Any]:
    return {"system": "NACOS", "scopes": [{"name": name} for name in namespaces],
            "connection": {"urls": [address], "user": "nacos", "secret": PASSWORD}, **fields}


@dataclasses.dataclass(frozen=True)
class Bridge:
    muster: Registry
    name: str = "old"

    def call(self, method: str, path: str = "", body: Any = None, **query: object) -> Response:
        return fetch(method, f"http://{self.muster.address}/muster/v1/bridges{path}", body,
                     query={"name": self.name, **query}, token=self.muster.token,
                     headers={"X-Consul-Token": MANAGEMENT})

    def status(self) -> dict[str, Any]:
        """It is empty while the cluster has no leader."""
        response = self.call("GET", "/status")
        return {} if response.status in (503, 504) else response.ok().json["bridges"][0]

    def wait_for(self, **fields: object) -> None:
        wait_until(lambda: fields.items() <= self.status().items(), MAX_WAIT_S,
                   lambda: f"{fields} in {self.status()}", 0.1)

    def add(self, settings: Mapping[str, Any]) -> None:
        self.call("POST", "", settings).ok()
        self.wait_for(state="running")

    def remove(self, **flags: str) -> None:
        self.call("DELETE", **flags).ok()
        eventually(lambda: self.call("GET", "/status").status, 404)

    def differences(self) -> list[str]:
        return findings(self.call("GET", "/verify").ok().json["problems"])

    def conflicts(self, **query: str) -> list[dict[str, Any]]:
        return self.call("GET", "/conflicts", **query).ok().json["conflicts"]

    def metric(self, name: str) -> float:
        lines = self.muster.call("GET", "/actuator/prometheus").ok().text.splitlines()
        return sum(float(line.split()[-1]) for line in lines
                   if line.startswith(f'muster_bridge_{name}{{bridge="{self.name}"'))


def findings(problems: list[dict[str, str]]) -> list[str]:
    return [f"{problem['subject']}: {problem['message']}" for problem in problems]


@contextlib.contextmanager
def logged_in(settings: Mapping[str, object]) -> Iterator[tuple[Server, Registry]]:
    with Server(name="bridge", settings=settings, ready_s=MAX_WAIT_S) as server:
        yield server, Registry.log_in(server.address)
        if server.running():
            assert server.stop(MAX_WAIT_S) == 0, server.log_tail()
