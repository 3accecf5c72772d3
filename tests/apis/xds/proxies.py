"""A real Envoy, and backends that respond with their own name."""

import collections
import contextlib
import json
import subprocess
import sysconfig
import threading
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any, Self

from apis.xds.nodes import Node
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import in_background
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import SDK_OFFSET, free_port, wait_until


class Backend(MockServer):
    """`/fail-once` fails on every second request, and `/hang` never responds. It accepts the
    handshake of a WebSocket."""

    def __init__(self, name: str, status: int = 200) -> None:
        self.name, self.failures, self.closing = name, 0, threading.Event()
        self.status = status
        self.paths: set[str] = set()
        super().__init__(BackendHandler)

    def __exit__(self, *_: object) -> None:
        self.closing.set()
        super().__exit__()


class BackendHandler(MockHandler):
    """It closes each connection, so that a stopped backend really serves nothing."""

    server: Backend

    def do_GET(self) -> None:
        self.server.paths.add(self.path)
        if self.headers["Upgrade"] == "websocket":
            self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\n"
                             b"Upgrade: websocket\r\n\r\n")
            return
        if self.path == "/hang":
            self.server.closing.wait()
            return
        self.server.failures += self.path == "/fail-once"
        fails = self.path == "/fail-once" and self.server.failures % 2
        body = f"{self.server.name} {self.path} {self.headers.get('x-note', '')}".encode()
        self.respond(500 if fails else self.server.status, body, Connection="close")


def one_stream_per_type(file: Any) -> None:
    """Changes a bootstrap file. The streams that Envoy opens later lack the login header."""
    dynamic = file["dynamic_resources"]
    source = dynamic.pop("ads_config")
    dynamic["cds_config"] = dynamic["lds_config"] = {"api_config_source": source,
                                                     "resource_api_version": "V3"}
    for header in source["grpc_services"][0].get("initial_metadata", []):
        file["node"]["metadata"]["AUTHORIZATION"] = header["value"]


class Envoy(contextlib.ExitStack):
    """Started from the file that musterctl prints, after `edit` has changed it."""

    def __init__(self, node: Node, *flags: str, typed: str = "",
                 edit: Callable[[Any], None] = lambda _: None) -> None:
        super().__init__()
        self.port = free_port()
        self.admin_port = self.port + SDK_OFFSET
        self.id = f"envoy-{self.port}"
        self._file = node.bootstrap("envoy", "--id", self.id, f"--listen=127.0.0.1:{self.port}",
                                    f"--admin-port={self.admin_port}", *flags, typed=typed)
        edit(self._file)
        self._log = node.server.log_path.with_name(f"{self.id}.log")

    def __enter__(self) -> Self:
        program = Path(sysconfig.get_path("purelib")) / "envoy/_bin/envoy"
        self.enter_context(spawned(
            [program, "--config-yaml", json.dumps(self._file), "--concurrency", "1",
             "--disable-hot-restart", "--log-level", "warn"],
            stdin=subprocess.DEVNULL, stderr=self.enter_context(self._log.open("wb"))))
        return self

    def get(self, host: str, path: str = "/", headers: Mapping[str, str] | None = None,
            port: int = 0) -> str:
        """The body, or else the status or the error."""
        try:
            response = fetch("GET", f"http://127.0.0.1:{port or self.port}{path}",
                             headers={"Host": host, **(headers or {})})
        except OSError as problem:
            return repr(problem)
        return response.text.strip() if response.status == 200 else str(response.status)

    def count(self, host: str, requests: int) -> collections.Counter[str]:
        return collections.Counter(self.get(host).split()[0] for _ in range(requests))

    def wait_for(self, host: str, *backends: str) -> None:
        """Until exactly these respond."""
        wait_until(lambda: set(self.count(host, 12)) == set(backends), MAX_WAIT_S,
                   lambda: f"{backends}, not {self.count(host, 12)}\n{self._log.read_text()}"
                   + self.admin("/init_dump") + self.admin("/stats?filter=warming|fetch_timeout"))

    def wait_for_body(self, host: str, path: str, wanted: str) -> None:
        wait_until(lambda: self.get(host, path) == wanted, MAX_WAIT_S,
                   lambda: f"{wanted}, not {self.get(host, path)}\n{self._log.read_text()}")

    def admin(self, path: str) -> str:
        return self.get("localhost", path, port=self.admin_port)

    def assert_accepted_all(self) -> None:
        counts = self.admin("/stats?filter=update_rejected|init_fetch_timeout").splitlines()
        assert counts and all(line.endswith(": 0") for line in counts), self._log.read_text()

    @contextlib.contextmanager
    def without_failures(self, host: str, *backends: str, pause_s: float = 0) -> Iterator[None]:
        """Sends requests for as long as the block runs."""
        seen: collections.Counter[str] = collections.Counter()

        def send(done: threading.Event) -> None:
            while not done.wait(pause_s) and seen.total() < 1_000_000:
                seen.update(self.count(host, 1))

        with in_background(send):
            yield
        assert seen and set(seen) <= set(backends), seen
