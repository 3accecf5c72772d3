"""Nodes with the ports of Apollo, Conflux and MemQuorum, and plain requests to them."""

import contextlib
import dataclasses
import http.client
from collections.abc import Iterator, Mapping
from typing import Any

from harness.support.cluster import Cluster
from harness.support.http_client import Response, fetch
from harness.support.server import SDK_OFFSET, PortFamily, Server
from harness.support.stopping import stop_cleanly

# For whatever has to happen soon; only a failure lasts that long.
MAX_WAIT_S = 60
Settings = Mapping[str, object]


@dataclasses.dataclass(frozen=True)
class Node:
    server: Server
    http_port: int
    grpc_port: int

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.http_port}"

    def ask(self, method: str, target: str, body: Any = None, *, token: str = "",
            headers: Mapping[str, str] | None = None) -> Response:
        return fetch(method, self.url + target, body, token=token, headers=headers)

    def connect(self, timeout_s: float = MAX_WAIT_S) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.http_port, timeout=timeout_s)


@contextlib.contextmanager
def nodes(count: int, settings: Settings, env: Mapping[str, str] | None = None,
          name: str = "apis") -> Iterator[list[Node]]:
    """A standalone node, or a cluster. `settings` enable the APIs."""
    with contextlib.ExitStack() as stack:
        made = []
        for _ in range(count):
            ports = PortFamily()
            stack.callback(ports.release)
            server = stack.enter_context(contextlib.closing(Server(
                ready_s=MAX_WAIT_S, name=name, env=env,
                settings={"shared.http-port": ports.port,
                          "shared.grpc-port": ports.port + SDK_OFFSET, **settings})))
            made.append(Node(server, ports.port, ports.port + SDK_OFFSET))
        cluster = Cluster([node.server for node in made], standalone=count == 1)
        cluster.start()
        if count > 1 and "core.auth.enabled" not in settings:
            cluster.wait_all_up()
        yield made


class SharedNodes(contextlib.ExitStack):
    """Owns the nodes that the checks of a suite share, and whatever else lasts as long."""

    def __init__(self) -> None:
        super().__init__()
        self._servers: list[Server] = []

    def start(self, count: int, settings: Settings, name: str) -> list[Node]:
        started = self.enter_context(nodes(count, settings, name=name))
        self._servers += [node.server for node in started]
        return started

    def close(self) -> None:
        """Fails unless every node stops cleanly."""
        with self:
            stop_cleanly(self._servers)


RUNNING = SharedNodes()
