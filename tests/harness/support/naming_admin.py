"""An operator's calls about services, and targets for the server's probes."""

import contextlib
import json
import socket
from collections.abc import Iterator
from typing import Any

from harness.support.connection import Connection
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server, wait_until
from system.monitoring.asking import ALL_METRICS, ask, value_in

MAX_WAIT_S = 60
HERE = "127.0.0.1"


class Operator:
    """Paths without a slash in front are below /v3/admin/ns."""

    def __init__(self, node: Server, **always: str) -> None:
        self.node, self.always = node, always

    def call(self, method: str, path: str, **more: Any) -> tuple[int, str]:
        below = "/nacos" if path.startswith("/") else "/nacos/v3/admin/ns/"
        with contextlib.closing(Connection(self.node.address, MAX_WAIT_S)) as to:
            return to.call(method, below + path, **(self.always | more))

    def does(self, method: str, path: str, **more: Any) -> Any:
        status, text = self.call(method, path, **more)
        assert status == 200, f"{method} {path} {more}: {status} {text}"
        answer = json.loads(text) if text.startswith("{") else {"data": text}
        return answer.get("data", answer)

    def is_refused(self, cause: str, method: str, path: str, **more: Any) -> None:
        status, text = self.call(method, path, **more)
        assert status == 400 and cause in text, f"{method} {path} {more}: {status} {text}"

    def switch(self, entry: str, value: object) -> None:
        self.does("PUT", "ops/switches", entry=entry, value=json.dumps(value))

    def hurry(self) -> None:
        for kind in ("tcp", "http", "mysql"):
            self.switch(f"{kind}HealthParams", {"min": 100, "max": 200, "factor": 0.5})

    def register(self, service: str, port: int, ip: str = HERE, **more: Any) -> None:
        self.does("POST", "instance", serviceName=service, ip=ip, port=port,
                  **({"ephemeral": False} | more))

    def check_by(self, service: str, port: int = 0, **checker: Any) -> None:
        """Makes the service if it is not there. Without a port: at each instance's own."""
        self.call("POST", "service", serviceName=service)
        self.does("PUT", "cluster", serviceName=service, clusterName="DEFAULT", checkPort=port,
                  useInstancePort4Check=not port, healthChecker=json.dumps(checker))

    def health(self, service: str) -> list[bool]:
        status, text = self.call("GET", "instance/list", serviceName=service)
        return [each["healthy"] for each in json.loads(text)["data"]] if status == 200 else []

    def sees(self, service: str, *health: bool) -> None:
        wait_until(lambda: self.health(service) == list(health), MAX_WAIT_S,
                   lambda: f"{service} is {health}, not {self.health(service)}", 0.05)

    def metric(self, wanted: str) -> float:
        return value_in(ask(self.node.port, ALL_METRICS).text, wanted) or 0

    def targets(self) -> float:
        return self.metric("muster_instance_check_targets")


class Port(socket.socket):
    """Refuses connections; after `listen` it takes them, and never says a word."""

    def __init__(self, host: str = HERE) -> None:
        super().__init__()
        self.bind((host, 0))
        self.number: int = self.getsockname()[1]


@contextlib.contextmanager
def web_server() -> Iterator[int]:
    """Its port. `/503` is answered 503, but 401 without the header `Key: k`."""
    class Handler(MockHandler):
        def do_GET(self) -> None:  # noqa: N802
            for status in (103, int(self.path[1:]) if self.headers["Key"] == "k" else 401):
                self.send_response_only(status)
                self.end_headers()

    with MockServer(Handler) as server:
        yield server.server_port
