"""Nodes that speak Consul's API, and plain requests to them."""

import contextlib
import dataclasses
import http.client
import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from harness.support.http_client import Response, receive
from harness.support.server import SDK_OFFSET, PortFamily, Server, wait_until

# For whatever has to happen soon; only a failure lasts that long.
MAX_WAIT_S = 60


@dataclasses.dataclass(frozen=True)
class Api:
    """Each request has a connection of its own, from `source`. OSError if it breaks."""

    port: int
    token: str = ""
    source: str = "127.0.0.1"
    timeout_s: float = MAX_WAIT_S
    host: str = "127.0.0.1"

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"

    def but(self, **changes: Any) -> Api:
        return dataclasses.replace(self, **changes)

    def send(self, method: str, target: str, body: Any = None,
             headers: Mapping[str, str] | None = None) -> http.client.HTTPConnection:
        """Does not wait: see `receive`. A body that is neither text nor bytes goes as JSON."""
        if body is not None and not isinstance(body, bytes):
            body = (body if isinstance(body, str) else json.dumps(body)).encode()
        token = {"X-Consul-Token": self.token} if self.token else {}
        source = None if self.source == "127.0.0.1" else (self.source, 0)
        connection = http.client.HTTPConnection(self.host, self.port, self.timeout_s, source)
        connection.connect()
        # A refusal may come, and the connection end, before all of a big body is sent.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            connection.request(method, target, body, {**token, **(headers or {})})
        return connection

    def call(self, method: str, target: str, body: Any = None,
             headers: Mapping[str, str] | None = None) -> Response:
        return receive(self.send(method, target, body, headers))

    def ok(self, method: str, target: str, body: Any = None) -> Response:
        answer = self.call(method, target, body)
        assert answer.status == 200, f"{method} {target}: {answer}"
        return answer

    def get(self, target: str) -> Any:
        return self.ok("GET", target).json

    def put(self, target: str, body: Any = None) -> Any:
        return self.ok("PUT", target, body).json

    def has_leader(self) -> bool:
        try:
            answer = self.call("GET", "/v1/status/leader")
        except OSError:
            return False
        return answer.status == 200 and bool(answer.json)


class ConsulPorts:
    """Ports for Consul's API and DNS of one node, and the settings that open them."""

    def __init__(self) -> None:
        self._family = PortFamily()
        self.api = Api(self._family.port)
        self.dns_port: int = self._family.port + SDK_OFFSET
        self.settings: dict[str, object] = {
            "consul.enabled": "true", "consul.port": self.api.port,
            "dns.enabled": "true", "dns.port": self.dns_port,
            # No check may leave the machine, whatever a test registers.
            "consul.check-networks": "127.0.0.0/8,::1"}

    def close(self) -> None:
        self._family.release()


@contextlib.contextmanager
def consul_node(name: str, settings: Mapping[str, object],
                binary: Path | None = None) -> Iterator[tuple[Server, ConsulPorts]]:
    with (contextlib.closing(ConsulPorts()) as ports,
          Server(name=name, settings={**ports.settings, **settings}, ready_s=MAX_WAIT_S,
                 binary=binary) as server):
        wait_until(ports.api.has_leader, MAX_WAIT_S, "/v1/status/leader names one")
        yield server, ports
