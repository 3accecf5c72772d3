"""One node for the growth benchmark, and checked requests to each of its APIs."""

import contextlib
import dataclasses
import http.client
import json
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import urlencode

from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.consul_api import ConsulPorts
from harness.support.grpc_connection import END_STREAM, GrpcConnection
from harness.support.server import wait_until

TOKEN = "7d1c2f0e-5b7a-4c1d-9e3f-2a6b8c0d4e51"


@dataclasses.dataclass
class Node:
    pid: int
    ports: dict[str, int]
    # What the server generated for a record, such as its ID, by the record's number.
    generated: dict[int, Any] = dataclasses.field(default_factory=dict)


@contextlib.contextmanager
def started_node(settings: Mapping[str, object]) -> Iterator[Node]:
    with contextlib.closing(ConsulPorts()) as consul:
        has_consul = "consul.enabled" in settings
        given = {**(consul.settings if has_consul else {}), **settings}
        with nodes(1, given, name="bench-growth") as (node,):
            if has_consul:
                wait_until(consul.api.has_leader, MAX_WAIT_S, "the Consul API has a leader")
            yield Node(node.server.pid, {"nacos": node.server.port, "consul": consul.api.port,
                                         "shared": node.http_port, "grpc": node.grpc_port})


class PlainGrpc(GrpcConnection):  # type: ignore[misc]
    """Unary calls to other services than those of Nacos."""

    def _register(self) -> None:
        pass

    def unary(self, path: str, message: bytes) -> None:
        self._stream += 2
        self._send(self._stream, path, END_STREAM, len(message).to_bytes(5) + message)
        assert len(self._answer(self._stream)) >= 5, f"{path} failed"


class Client:
    """Keeps one connection to each port. For one thread. AssertionError if a request fails."""

    def __init__(self, node: Node) -> None:
        self.generated = node.generated
        self._ports = node.ports
        self._links: dict[str, http.client.HTTPConnection] = {}
        self._grpc: PlainGrpc | None = None

    def close(self) -> None:
        for link in self._links.values():
            link.close()
        if self._grpc:
            self._grpc.close()

    def nacos(self, method: str, path: str, **given: Any) -> Any:
        form = urlencode({name: json.dumps(each) if isinstance(each, dict) else each
                          for name, each in given.items()})
        if method in ("GET", "DELETE"):
            return self._call("nacos", method, f"/nacos{path}?{form}", None, {})
        return self._call("nacos", method, f"/nacos{path}", form,
                          {"Content-Type": "application/x-www-form-urlencoded"})

    def consul(self, method: str, path: str, body: Any = None) -> Any:
        return self._json("consul", method, f"/v1{path}", body, {"X-Consul-Token": TOKEN})

    def apollo(self, method: str, path: str, body: Any = None) -> Any:
        return self._json("shared", method, f"/openapi/v1{path}", body, {"Authorization": TOKEN})

    def shared(self, method: str, path: str, body: Any = None) -> Any:
        return self._json("shared", method, path, body, {})

    def grpc(self, path: str, message: bytes) -> None:
        self._grpc = self._grpc or PlainGrpc("127.0.0.1", self._ports["grpc"], MAX_WAIT_S)
        self._grpc.unary(path, message)

    def _json(self, port: str, method: str, target: str, body: Any,
              headers: dict[str, str]) -> Any:
        return self._call(port, method, target, None if body is None else json.dumps(body),
                          {"Content-Type": "application/json", **headers})

    def _call(self, port: str, method: str, target: str, body: str | None,
              headers: dict[str, str]) -> Any:
        if port not in self._links:
            self._links[port] = http.client.HTTPConnection(
                "127.0.0.1", self._ports[port], timeout=MAX_WAIT_S)
        link = self._links[port]
        link.request(method, target, None if body is None else body.encode(), headers)
        response = link.getresponse()
        text = response.read().decode()
        assert response.status < 300, f"{method} {target}: {response.status} {text[:200]}"
        return json.loads(text) if text.startswith(("{", "[")) else text
