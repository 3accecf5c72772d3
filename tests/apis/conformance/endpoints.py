"""The endpoints of all APIs, and a node that serves them on the IPv6 loopback address.

The endpoints come from `musterd --list-permissions`, so a new product, route or gRPC method is
tested without a change here. To test a new property, go through `all_endpoints()`.
"""

import contextlib
import dataclasses
import functools
import http.client
import os
import re
import socket
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.cluster import member_arguments
from harness.support.grpc_connection import GrpcConnection
from harness.support.grpc_curl import framed
from harness.support.nacos_payload import encode
from harness.support.server import ROOT, SDK_OFFSET, Server, free_port


def loopback_address() -> str:
    """IPv6 shows faults in reading a peer's address, but some kernels lack it."""
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return "127.0.0.1"
    return "::1"


HOST = loopback_address()
URL_HOST = f"[{HOST}]" if ":" in HOST else HOST
MUSTERD = Path(os.environ.get("MUSTERD") or ROOT / "build/release/musterd")
# The same server with one more product, which has no code of its own for these tests.
PROGRAM = str(MUSTERD.with_name("musterd-sample"))
PATH_VALUES = {"env": "DEV", "cluster": "default", "namespace": "application"}
QUERY = ("?appId=a&cluster=default&notifications="
         "%5B%7B%22namespaceName%22:%22application%22,%22notificationId%22:-1%7D%5D")
PASSWORD = "Initial-pass-1"
CONSUL_ACLS = {"consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
               "consul.acl.tokens.initial-management": "5f0c8a52-3d0b-4f5e-9c55-0d6f1b7e2a41"}
STRICT = {"security.mode": "strict", "security.initial-admin-password": PASSWORD, **CONSUL_ACLS}
DENIED = (401, 403, 16)  # the last is gRPC's UNAUTHENTICATED


@dataclasses.dataclass(frozen=True)
class Endpoint:
    """A line of `musterd --list-permissions`."""

    listener: str
    product: str
    method: str
    path: str
    scope: str
    action: str
    traits: str

    def __str__(self) -> str:
        return f"{self.product} {self.method} {self.path}"

    def has(self, trait: str) -> bool:
        return trait in self.traits.split()

    @property
    def api(self) -> tuple[str, str]:
        return self.listener, self.product

    @property
    def is_http(self) -> bool:
        return self.method != "gRPC"

    @property
    def needs_credentials(self) -> bool:
        """In strict mode. The `strict` suite checks the other endpoints against a list."""
        if self.action != "none":
            return True
        return self.scope == "product" and self.has("same-in-strict-mode")

    @property
    def grpc_request(self) -> tuple[str, bytes]:
        """The path and an empty message. All Nacos messages use one method."""
        if self.listener == "sdk":
            return "/Request/request", encode(self.path, {}, HOST, b"{}")
        return self.path, b""

    @property
    def target(self) -> str:
        return re.sub(r"\{(\w+)[^}]*\}", lambda name: PATH_VALUES.get(name[1], "a"),
                      self.path)


@dataclasses.dataclass(frozen=True)
class Response:
    """`code` is the HTTP status, the gRPC status, or the error code of a Nacos message."""

    code: int
    text: str


@functools.cache
def all_endpoints() -> list[Endpoint]:
    listed = subprocess.check_output([PROGRAM, "--list-permissions"], text=True, timeout=MAX_WAIT_S)
    found = [Endpoint(*line.split("\t")) for line in listed.splitlines()]
    assert len({each.api for each in found}) >= 10, {each.api for each in found}
    return found


@functools.cache
def interfaces_of_kind(kind: str) -> list[list[str]]:
    """The lines of `musterd --list-interfaces` that start with that word, without it."""
    listed = subprocess.check_output([PROGRAM, "--list-interfaces"], text=True, timeout=MAX_WAIT_S)
    return [line.split()[1:] for line in listed.splitlines() if line.startswith(f"{kind} ")]


def one_per_api(endpoints: list[Endpoint]) -> list[Endpoint]:
    return list({each.api: each for each in reversed(endpoints)}.values())


def assert_none(faults: list[str]) -> None:
    assert not faults, "\n  ".join([f"{len(faults)} endpoints", *faults[:30]])


class LoopbackServer(Server):
    @property
    def address(self) -> str:
        return f"{URL_HOST}:{self.port}"


@dataclasses.dataclass(frozen=True)
class Node:
    server: Server
    ports: dict[str, int]  # by listener

    def connect(self, listener: str) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(HOST, self.ports[listener], timeout=MAX_WAIT_S)

    def send(self, to: Endpoint, headers: Mapping[str, str],
             query: str = QUERY) -> http.client.HTTPConnection:
        """Starts an HTTP request; `receive` ends it."""
        link = self.connect(to.listener)
        link.request(to.method, to.target + query, None if to.method == "GET" else b"{}",
                     {"Content-Type": "application/json", **headers})
        return link

    def call(self, to: Endpoint, headers: Mapping[str, str] | None = None) -> Response:
        """An anonymous request without valid arguments, over the endpoint's transport."""
        if to.is_http:
            return receive(self.send(to, headers or {}))
        if to.listener == "sdk":
            return self.call_message(to, headers or {})[0]
        return self.call_grpc(to, headers or {})[0]

    def call_message(self, to: Endpoint, headers: Mapping[str, str],
                     times: int = 1) -> list[Response]:
        with contextlib.closing(GrpcConnection(HOST, self.ports["sdk"], MAX_WAIT_S)) as client:
            client.shown = dict(headers)
            bodies = [client.call(to.path, {})[1] for _ in range(times)]
        return [Response(body.get("errorCode", 0), body.get("message", "")) for body in bodies]

    def call_grpc(self, to: Endpoint, headers: Mapping[str, str], times: int = 1,
                  message: bytes = b"") -> list[Response]:
        """By nghttp, because curl can miss a status that arrives before it has sent its request."""
        fields = {"content-type": "application/grpc", "te": "trailers", **headers}
        frames = subprocess.run(
            ["nghttp", "--null-out", "--verbose", f"--timeout={MAX_WAIT_S}", "--data=-",
             f"--multiply={times}", *(f"--header={name}: {text}" for name, text in fields.items()),
             f"http://{URL_HOST}:{self.ports[to.listener]}{to.path}"],
            input=framed(message), capture_output=True, check=False).stdout.decode()
        codes = re.findall(r"\) grpc-status: (\d+)", frames)
        assert codes, f"{to}: no gRPC status in:\n{frames}"
        return [Response(int(code), "") for code in codes]


def receive(link: http.client.HTTPConnection) -> Response:
    with contextlib.closing(link):
        response = link.getresponse()
        return Response(response.status, response.read().decode(errors="replace"))


@contextlib.contextmanager
def node_with(settings: Mapping[str, object], has_majority: bool = True) -> Iterator[Node]:
    """Every API is on. Without a majority the node stays in its start."""
    with contextlib.ExitStack() as stack:
        main, absent = free_port(), free_port()
        # Only these two have no setting of their own: the harness passes --port.
        ports = {"main": main, "sdk": main + SDK_OFFSET}
        listeners = interfaces_of_kind("listener")
        ports |= {name: free_port() for name, _ in listeners}
        switches = ({f"{each.product}.enabled" for each in all_endpoints()}
                    & {words[0] for words in interfaces_of_kind("setting")})
        members = member_arguments(f"{URL_HOST}:{each}" for each in (main, absent))
        server = stack.enter_context(contextlib.closing(LoopbackServer(
            name="conformance", binary=PROGRAM, host=HOST, port=main, ready_s=MAX_WAIT_S,
            args=[] if has_majority else [*members, "--cluster.plaintext=true"],
            settings={**dict.fromkeys(switches, "true"),
                      **{setting: ports[name] for name, setting in listeners},
                      "storage.partitions": 2, "prometheus.metrics.enabled": "true",
                      "server.ip": HOST, "muster.datacenter": "dc1", **settings})))
        server.start(wait=has_majority)
        server.wait_for_log("data in")
        yield Node(server, ports)
