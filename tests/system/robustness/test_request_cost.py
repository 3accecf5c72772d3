"""What one request may cost: memory for its body, time on an I/O thread, and stored bytes."""

import base64
import contextlib
import gzip
import http.client
import json
import select
import socket
import struct
import urllib.parse
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from harness.support import grpc_connection as h2
from harness.support.grpc_curl import framed
from harness.support.http_client import log_in, metric
from harness.support.nacos_payload import decode, encode
from harness.support.server import Server, free_port, is_listening, wait_until

MIB = 1 << 20
TIMEOUT_S = 120
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
JSON = {"Content-Type": "application/json"}
CONFIGS = "/nacos/v1/cs/configs"
PASSWORD = "Right-pass-1"
SECRET = "7d1c2f0e-5b7a-4c1d-9e3f-2a6b8c0d4e51"
MANAGER = {"X-Consul-Token": SECRET}
CPU_NS, WAKES = 0, 2  # columns of a thread's schedstat


def send(port: int, method: str, target: str, body: str | bytes = b"",
         headers: dict[str, str] | None = None, source: str = "127.0.0.1") -> tuple[int, bytes]:
    with contextlib.closing(http.client.HTTPConnection(
            "127.0.0.1", port, timeout=TIMEOUT_S, source_address=(source, 0))) as link:
        # The server may refuse and close before it has read everything.
        with contextlib.suppress(ConnectionError):
            link.request(method, target, body, headers or {})
        response = link.getresponse()
        return response.status, response.read()


class Node:
    """A server with every HTTP API. Consul's ACLs deny by default."""

    def __init__(self, server: Server, ports: list[int]) -> None:
        self.server = server
        self.consul, self.shared, _, self.console = ports
        # Worker threads are started on first use, after all of these.
        self.first_threads = set(self.cpu_by_thread())

    def sdk(self) -> Sdk:
        return Sdk(self.server.host, self.server.sdk_port, TIMEOUT_S, "naming")

    def form(self, method: str, target: str, **fields: str) -> tuple[int, bytes]:
        return send(self.server.port, method, target, urllib.parse.urlencode(fields), FORM)

    def manage(self, target: str, body: Any, method: str = "PUT") -> tuple[int, bytes]:
        return send(self.consul, method, target, json.dumps(body), MANAGER)

    def body_bytes(self) -> float:
        return metric(self.server, "muster_http_body_bytes")

    def thread_stat(self, column: int) -> dict[str, int]:
        out = {}
        for task in Path(f"/proc/{self.server.pid}/task").iterdir():
            with contextlib.suppress(OSError):  # the thread has ended
                out[task.name] = int((task / "schedstat").read_text().split()[column])
        return out

    def cpu_by_thread(self) -> dict[str, int]:
        return self.thread_stat(CPU_NS)

    def cpu_since(self, before: dict[str, int]) -> dict[str, int]:
        return {thread: ns - before.get(thread, 0) for thread, ns in self.cpu_by_thread().items()}

    @contextlib.contextmanager
    def working_in_workers(self, what: str) -> Iterator[None]:
        """Idle workers use next to no CPU time; the work of these tests takes milliseconds."""
        before = self.cpu_by_thread()
        yield
        wait_until(lambda: sum(ns for thread, ns in self.cpu_since(before).items()
                               if thread not in self.first_threads) > 300_000,
                   10, f"a worker has run {what}")


@contextlib.contextmanager
def running(*args: str) -> Iterator[Node]:
    ports = [free_port() for _ in range(4)]
    names = ("consul.port", "shared.http-port", "shared.grpc-port", "console.port")
    settings = dict(zip(names, map(str, ports), strict=True)) | {
        "consul.acl.default-policy": "deny", "consul.acl.tokens.initial-management": SECRET,
        **{f"{name}.enabled": "true" for name in ("consul", "consul.acl", "conflux", "apollo")}}

    def are_open() -> bool:
        return (all(map(is_listening, ports))
                and send(ports[0], "GET", "/v1/kv/missing", headers=MANAGER)[0] == 404)

    with Server(args=args, settings=settings, ready_s=TIMEOUT_S) as server:
        wait_until(are_open, TIMEOUT_S, "all ports are open")
        yield Node(server, ports)


@pytest.fixture
def node() -> Iterator[Node]:
    with running() as entered:
        yield entered


class Sdk(h2.GrpcConnection):
    """Can also send messages of several frames."""

    def begin(self, message: bytes, headers: bytes = b"") -> int:
        """Sends a call without ending it, and returns its stream."""
        self._stream += 2
        head = h2.request_headers("/Request/request") + headers
        self._socket.sendall(self._frame(h2.HEADERS, h2.END_HEADERS, self._stream, head))
        for at in range(0, len(message), 16_384):
            piece = message[at:at + 16_384]
            while self._window < len(piece):
                self._read_frame()
            self._window -= len(piece)
            self._socket.sendall(self._frame(h2.DATA, 0, self._stream, piece))
        return int(self._stream)

    def finish(self, stream: int) -> bytes:
        self._socket.sendall(self._frame(h2.DATA, h2.END_STREAM, stream))
        return bytes(self._answer(stream))

    def call_with(self, kind: str, body: bytes) -> Any:
        payload = encode(kind, {}, "127.0.0.1", body)
        stream = self.begin(framed(payload))
        return decode(self.finish(stream)[5:])[1]


def announce(port: int, stack: contextlib.ExitStack) -> socket.socket:
    """Sends the head of a 32 MiB publish, and waits until the server asks for the body."""
    link = stack.enter_context(socket.create_connection(("127.0.0.1", port), TIMEOUT_S))
    link.sendall(f"POST {CONFIGS} HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
                 f"Content-Length: {32 * MIB}\r\n\r\n".encode())
    assert link.recv(1000).startswith(b"HTTP/1.1 100")
    return link


def announce_by_http2(port: int, stack: contextlib.ExitStack, count: int) -> None:
    fields = {":method": "POST", ":scheme": "http", ":path": CONFIGS, ":authority": "x",
              "content-length": str(32 * MIB)}
    head = b"".join(h2.literal(name, value) for name, value in fields.items())
    frame = h2.GrpcConnection._frame
    link = stack.enter_context(socket.create_connection(("127.0.0.1", port), TIMEOUT_S))
    link.sendall(h2.PREFACE + frame(h2.SETTINGS, 0, 0) + frame(h2.SETTINGS, h2.ACK, 0)
                 + b"".join(frame(h2.HEADERS, h2.END_HEADERS, 2 * n + 1, head)
                            for n in range(count))
                 + frame(h2.PING, 0, 0, b"the last"))
    received = b""
    while b"the last" not in received:
        chunk = link.recv(1000)
        assert chunk, "the server closed the connection"
        received += chunk


def test_unfinished_bodies_leave_room() -> None:
    with running("--core.auth.enabled=true") as node, contextlib.ExitStack() as stack:
        port = node.server.port
        assert node.form("POST", "/nacos/v3/auth/user/admin", password=PASSWORD)[0] == 200
        links = [announce(port, stack) for _ in range(20)]
        announce_by_http2(port, stack, 20)
        assert node.body_bytes() == 0
        for link in links[:4]:
            link.sendall(bytes(32 * MIB - 1))
        wait_until(lambda: node.body_bytes() == 4 * (32 * MIB - 1), TIMEOUT_S, "all has arrived")
        links[4].sendall(bytes(100_000))
        assert select.select([links[4]], [], [], TIMEOUT_S)[0]
        assert links[4].recv(1000).startswith(b"HTTP/1.1 503")

        token = log_in(node.server, "nacos", PASSWORD)
        form = "dataId=a&group=g&content=" + "x" * MIB
        bearer = {"Authorization": f"Bearer {token}"}
        assert send(port, "POST", CONFIGS, form, FORM | bearer) == (200, b"true")
        assert send(port, "POST", f"{CONFIGS}?accessToken={token}", form, FORM) == (200, b"true")
        assert send(port, "POST", CONFIGS, form[:50_000], FORM | {"accessToken": "x"})[0] == 503
        # A token at the end of the form counts only once the form is there.
        form += f"&accessToken={token}"
        assert send(port, "POST", CONFIGS, form, FORM, "127.0.0.2") == (200, b"true")
        stack.close()
        wait_until(lambda: node.body_bytes() == 0, TIMEOUT_S, "the bodies are released")
        assert send(port, "POST", CONFIGS, form, FORM) == (200, b"true")


def test_large_messages_are_inflated_in_workers() -> None:
    def compressed(size: int) -> bytes:
        body = b'{"a":"%b"}' % (b"x" * size)
        packed = gzip.compress(encode("HealthCheckRequest", {}, "127.0.0.1", body))
        return b"\1" + struct.pack("!I", len(packed)) + packed

    encoding = h2.literal("grpc-encoding", "gzip")
    with running() as node, contextlib.closing(node.sdk()) as sdk:
        def call(size: int) -> bytes:
            return sdk.finish(sdk.begin(compressed(size), encoding))

        assert decode(call(1000)[5:])[1]["resultCode"] == 200
        with node.working_in_workers("inflating"):
            assert decode(call(9 * MIB)[5:])[1]["resultCode"] == 200
        # More than 12 MiB from a few kilobytes: a status without a message.
        assert call(13 * MIB) == b""


def test_expensive_steps_run_in_workers(node: Node) -> None:
    zeros = b"[" + b"0," * 450_000 + b"0]"
    pattern = urllib.parse.quote("Node matches `" + r"\pL{0}" * 1000 + "`")
    aliases = " ".join(f"a{n}:name" for n in range(6000))
    schema = json.dumps({"query": "{__schema{types{" + aliases + "}}}"})
    main = node.server.port

    def by_grpc() -> int:
        with contextlib.closing(node.sdk()) as sdk:
            return int(sdk.call_with("HealthCheckRequest", b'{"a":%b}' % zeros)["resultCode"])

    requests: dict[str, tuple[Callable[[], int], int]] = {
        "form": (lambda: send(main, "POST", CONFIGS, b"x=" + b"%ff" * MIB, FORM)[0], 400),
        "multipart": (lambda: send(main, "POST", CONFIGS, b"\r" * 8 * MIB, {
            "Content-Type": "multipart/form-data; boundary=b"})[0], 400),
        "gRPC": (by_grpc, 200),
        "console": (lambda: send(node.console, "POST", "/ui/api/call", zeros, JSON)[0], 400),
        "filter": (lambda: send(node.consul, "GET", f"/v1/catalog/nodes?filter={pattern}")[0],
                   200),
        "Consul body": (lambda: send(node.consul, "PUT", "/v1/config", zeros)[0], 400),
        "Conflux": (lambda: send(node.shared, "POST", "/api/v1/mgt/configs",
                                 b'{"a":%b}' % zeros, JSON)[0], 400),
        "GraphQL": (lambda: send(node.shared, "POST", "/api/v1/graphql", schema, JSON)[0], 200),
    }
    for name, (request, expected) in requests.items():
        before = node.cpu_by_thread()
        assert request() == expected, name
        used = node.cpu_since(before)
        assert max(used, key=used.__getitem__) not in node.first_threads, (name, used)


def test_only_frequent_requests_run_on_io_threads(node: Node) -> None:
    main = node.server.port
    assert node.form("POST", CONFIGS, dataId="a", group="g", content="x")[0] == 200
    frequent = [
        (main, f"{CONFIGS}?dataId=a&group=g"), (main, "/health/ready"),
        (main, "/nacos/v1/ns/instance/list?serviceName=s"), (node.consul, "/v1/kv/k?recurse"),
        (node.consul, "/v1/health/service/s"), (node.shared, "/configs/a/default/application"),
        (node.shared, "/api/v1/fetch/config/t/a/e/n"),
        (node.shared, "/api/v1/memory/users/u/keys/k")]
    others = [
        (main, f"{CONFIGS}?search=blur&dataId=&group=&pageNo=1&pageSize=9"),
        (main, "/nacos/v1/ns/service/list?pageNo=1&pageSize=9"),
        (main, "/nacos/v2/ns/client/list"), (node.consul, "/v1/catalog/nodes"),
        (node.consul, "/v1/agent/services"), (node.shared, "/openapi/v1/apps"),
        (node.shared, "/api/v1/mgt/configs"), (node.console, "/ui/api/session")]

    def wakes_of_workers(port: int, target: str) -> int:
        before = node.thread_stat(WAKES)
        for _ in range(20):
            assert send(port, "GET", target)[0] < 500, target
        return sum(count - before.get(thread, 0)
                   for thread, count in node.thread_stat(WAKES).items()
                   if thread not in node.first_threads)

    assert [target for port, target in frequent if wakes_of_workers(port, target) >= 10] == []
    assert [target for port, target in others if wakes_of_workers(port, target) < 10] == []


def test_long_lists_are_rendered_in_workers(node: Node, stack: contextlib.ExitStack) -> None:
    count = 2100
    instances = [{"ip": "127.0.0.1", "port": n + 1, "metadata": {"k": "v" * 500}}
                 for n in range(count)]
    service = {"serviceName": "big", "groupName": "DEFAULT_GROUP", "namespace": "public"}
    value = base64.b64encode(bytes(300_000)).decode()
    main = node.server.port

    def listed(port: int, target: str, word: bytes) -> int:
        return send(port, "GET", target, headers=MANAGER)[1].count(word)

    for first in range(0, count, 700):  # a connection can register 1000
        sdk = stack.enter_context(contextlib.closing(node.sdk()))
        batch = {"type": "batchRegisterInstance", "instances": instances[first:first + 700]}
        answer = sdk.call_with("BatchInstanceRequest", json.dumps(service | batch).encode())
        assert answer["resultCode"] == 200, answer
    wait_until(lambda: listed(node.consul, "/v1/catalog/service/big", b"ServicePort") == count,
               TIMEOUT_S, "Consul shows the instances")
    for n in range(10):
        write = {"KV": {"Verb": "set", "Key": f"k/{n}", "Value": value}}
        assert node.manage("/v1/txn", [write])[0] == 200
    for port, target, word, rows in [
            (main, "/nacos/v1/ns/instance/list?serviceName=big", b'"port"', count),
            (main, "/nacos/v2/ns/instance/list?serviceName=big", b'"port"', count),
            (main, "/nacos/v3/client/ns/instance/list?serviceName=big", b'"port"', count),
            (node.consul, "/v1/health/service/big", b'"Service":{', count),
            (node.consul, "/v1/health/service/big?passing&index=1", b'"Service":{', count),
            (node.consul, "/v1/kv/k?recurse", b'"Key"', 10)]:
        with node.working_in_workers(target):
            assert listed(port, target, word) == rows, target
    # All instances are on one node, whose checks are then found through an index.
    health = json.loads(send(node.consul, "GET", "/v1/health/service/big", headers=MANAGER)[1])
    assert [[check["ServiceID"] for check in row["Checks"] if check["ServiceID"]]
            for row in health] == [[row["Service"]["ID"]] for row in health]
    for kind, more in (("ServiceQueryRequest", {"cluster": "DEFAULT"}),
                       ("SubscribeServiceRequest", {"clusters": "DEFAULT", "subscribe": True})):
        with node.working_in_workers(kind):
            assert len(sdk.call(kind, service | more)[1]["serviceInfo"]["hosts"]) == count


def test_large_instances_are_rendered_in_workers() -> None:
    count = 40
    meta = {f"k{n}": "v" * 500 for n in range(60)}
    nacos_list = "/nacos/v1/ns/instance/list?serviceName=wide"
    with running() as node, socket.socket(type=socket.SOCK_DGRAM) as receiver:
        main = node.server.port

        def register(port: int) -> None:
            assert node.manage("/v1/agent/service/register", {
                "Name": "wide", "ID": f"w{port}", "Address": "127.0.0.1", "Port": port,
                "Meta": meta})[0] == 200

        for n in range(count):
            register(n + 1)
        wait_until(lambda: send(main, "GET", nacos_list)[1].count(b'"port"') == count,
                   TIMEOUT_S, "Nacos shows the instances")
        for port, target in [(node.consul, "/v1/health/service/wide"),
                             (node.consul, "/v1/catalog/service/wide"),
                             (main, f"{nacos_list}&clusters=DEFAULT")]:
            with node.working_in_workers(target):
                assert send(port, "GET", target, headers=MANAGER)[1].count(b'"k0"') == count
        with contextlib.closing(node.sdk()) as sdk, node.working_in_workers("the gRPC query"):
            query = {"serviceName": "wide", "groupName": "DEFAULT_GROUP", "namespace": "public"}
            assert len(sdk.call("ServiceQueryRequest", query)[1]["serviceInfo"]["hosts"]) == count
        receiver.bind(("127.0.0.1", 0))
        receiver.settimeout(TIMEOUT_S)
        subscribe = f"{nacos_list}&clientIP=127.0.0.1&udpPort={receiver.getsockname()[1]}"
        assert send(main, "GET", subscribe, headers={"User-Agent": "Nacos-Java-Client:v1.4.2"})[1]
        with node.working_in_workers("the UDP push"):
            register(count + 1)
            while gzip.decompress(receiver.recv(65_536)).count(b"k0") <= count:
                pass


def test_large_listeners_run_in_workers(node: Node) -> None:
    count = 3000
    names = [f"{n:0200}" for n in range(count)]

    def changed(md5: str) -> bytes:
        items = "".join(f"{name}\2g\2{md5}\1" for name in names)
        status, body = send(node.server.port, "POST", f"{CONFIGS}/listener",
                            urllib.parse.urlencode({"Listening-Configs": items}),
                            FORM | {"Long-Pulling-Timeout": "30000",
                                    "Long-Pulling-Timeout-No-Hangup": "true"})
        assert status == 200, body
        return body

    assert changed("") == b""
    before = node.thread_stat(WAKES)
    assert changed("outdated").decode().split("%02g%01") == [*names, "\n"]
    # One worker parses the request and renders the reply, and another one compares.
    woken = [thread for thread, wakes in node.thread_stat(WAKES).items()
             if thread not in node.first_threads and wakes > before.get(thread, 0)]
    assert len(woken) >= 2, woken


def test_large_policies_are_parsed_in_workers(node: Node) -> None:
    filler = "".join(f'key "other/{n}" {{ policy = "read" }}\n' for n in range(6000))
    def rules(access: str) -> dict[str, str]:
        return {"Name": "large", "Rules": filler + f'key "k" {{ policy = "{access}" }}'}

    policy = json.loads(node.manage("/v1/acl/policy", rules("read"))[1])["ID"]
    direct = {"Policies": [{"ID": policy}]}
    assert node.manage("/v1/acl/role", {"Name": "r", **direct})[0] == 200
    tokens = [json.loads(node.manage("/v1/acl/token", links)[1])["SecretID"]
              for links in (direct, {"Roles": [{"Name": "r"}]})]
    assert node.manage("/v1/kv/k", "v")[0] == 200
    for access, status in (("read", 200), ("deny", 403)):
        assert node.manage(f"/v1/acl/policy/{policy}", rules(access))[0] == 200
        for token in tokens:
            with node.working_in_workers("the token's policies"):
                assert send(node.consul, "GET", "/v1/kv/k",
                            headers={"X-Consul-Token": token})[0] == status


def test_searches_match_long_patterns(node: Node) -> None:
    def found(**fields: str) -> Any:
        query = urllib.parse.urlencode({"pageNo": 1, "pageSize": 9, "search": "blur"} | fields)
        status, body = send(node.server.port, "GET", f"/nacos/v3/admin/cs/config/list?{query}")
        return json.loads(body)["data"]["totalCount"] if status == 200 else body

    content = "a" * MIB + "b"
    assert node.form("POST", CONFIGS, dataId="ab", group="g", content=content)[0] == 200
    counts = [found(configDetail=f"*{'a' * 2000}{last}*") for last in "bc"]
    assert counts == [1, 0], counts
    assert [found(dataId=name) for name in ("**a***b**", "**b**a", "a**")] == [1, 0, 1]


def test_transactions_stop_at_the_read_limit(node: Node) -> None:
    value = base64.b64encode(bytes(300_000)).decode()
    read = {"KV": {"Verb": "get-tree", "Key": ""}}
    write = {"KV": {"Verb": "set", "Key": "new", "Value": ""}}
    for n in range(60):
        assert node.manage("/v1/txn", [{"KV": {"Verb": "set", "Key": f"k/{n}",
                                               "Value": value}}])[0] == 200
    for (status, body), index in (
            (send(node.consul, "PUT", "/v1/txn", json.dumps([read] * 128)), 0),
            (node.manage("/v1/txn", [write] + [read] * 127), 1)):
        assert status == 409 and json.loads(body)["Errors"] == [
            {"OpIndex": index, "What": "the transaction reads more than 16 MiB"}], body[:200]
    assert send(node.consul, "GET", "/v1/kv/new", headers=MANAGER)[0] == 404
    # A response that is compressed in a worker.
    status, body = send(node.consul, "GET", "/v1/kv/k/1?recurse",
                        headers=MANAGER | {"Accept-Encoding": "gzip"})
    assert [key["Value"] for key in json.loads(gzip.decompress(body))] == [value] * 11


def test_consul_fields_have_limits(node: Node) -> None:
    ttl = {"TTL": "1h"}
    probe = {"HTTP": "http://127.0.0.1:1/", "Interval": "1h"}
    service, catalog = "/v1/agent/service/register", "/v1/catalog/register"
    host = {"Node": "h", "Address": "127.0.0.1"}
    defaults = {"Kind": "service-defaults"}
    kib = "x" * 1024
    # The target, the body for a size, and the largest size that is accepted.
    limits: list[tuple[str, Callable[[int], Any], int]] = [
        (service, lambda n: {"Name": "n" * n, "Check": ttl}, 4096),
        (service, lambda n: {"Name": "a", "ID": "i" * n}, 4096),
        (service, lambda n: {"Name": "b", "Tags": ["t" * 1023] * n}, 256),
        (service, lambda n: {"Name": "c", "Checks": [ttl] * n}, 256),
        (service, lambda n: {"Name": "d", "Check": probe | {"Header": {"h" * n: ["v"]}}}, 256),
        (service, lambda n: {"Name": "e", "Check": probe | {"Header": {"h": ["v"] * n}}}, 256),
        (catalog, lambda n: {"Node": "n" * n, "Address": "127.0.0.1"}, 4096),
        (catalog, lambda n: {"Node": "n", "Address": "127.0.0.1",
                             "Checks": [{"Name": f"c{at}"} for at in range(n)]}, 256),
        (service, lambda n: {"Name": "f", "Check": ttl | {"Notes": "n" * n}}, 131_072),
        (catalog, lambda n: host | {"Check": {"Name": "c", "Notes": "n" * n}}, 131_072),
        (catalog, lambda n: host | {"Check": {"Name": "c", "Output": "o" * n}}, 131_072),
        ("/v1/config", lambda n: defaults | {"Name": "n" * n}, 4096),
        ("/v1/session/create", lambda n: {"Name": "s" * n}, 4096),
        # Whole records, in KiB.
        (service, lambda n: {"Name": "g", "SocketPath": kib * n}, 511),
        (service, lambda n: {"Name": "h", "Check": probe | {"Body": kib * n}}, 511),
        (catalog, lambda n: host | {"NodeMeta": {"k": kib * n}}, 511),
        (catalog, lambda n: host | {"Check": {"Name": "c", "Type": kib * n}}, 511),
        ("/v1/config", lambda n: defaults | {"Name": "a", "Meta": {"k": kib * n}}, 511),
        ("/v1/acl/token", lambda n: {"Description": kib * n}, 511),
        ("/v1/txn", lambda n: [{"KV": {"Verb": "set", "Key": "k" * n}}], 16_384)]
    for target, body_of, most in limits:
        accepted, refused = (node.manage(target, body_of(n)) for n in (most, most + 1))
        assert accepted[0] == 200, (target, most, accepted[1][:200])
        assert refused[0] in (400, 409) and b"at most" in refused[1], (target, most, refused)
    assert node.manage("/v1/kv/" + "k" * 16_385, "")[0] == 400
    assert b"at most" in node.manage("/v1/session/create", {"NodeChecks": [kib] * 512})[1]
    # All intentions of a destination are one entry.
    intention = "/v1/connect/intentions/exact?destination=d&source="
    assert [node.manage(intention + source, {"Action": "allow", "Description": kib * 300})[0]
            for source in "aab"] == [200, 200, 400]
    slow = r"\pL{20}"
    query = {"Name": "q", "Service": {"Service": "s"},
             "Template": {"Type": "name_prefix_match", "Regexp": slow}}
    assert b"too large" in node.manage("/v1/query", query, "POST")[1]
    assert b"too large" in node.manage(
        "/v1/event/fire/e?node=" + urllib.parse.quote(slow), "")[1]
    long = urllib.parse.quote("Node matches `" + "a{0}" * 4097 + "`")
    assert b"longer than" in send(node.consul, "GET", f"/v1/catalog/nodes?filter={long}")[1]


def test_nacos_fields_have_limits() -> None:
    config = {"dataId": "a", "group": "g", "content": "x"}
    instance = {"serviceName": "s", "ip": "127.0.0.1", "port": "1"}
    space = {"customNamespaceId": "n", "namespaceName": "n"}
    limits = [(CONFIGS, config, "appName", 4096), (CONFIGS, config, "encryptedDataKey", 4096),
              (CONFIGS, config, "src_user", 8192), (CONFIGS, config, "dataId", 4096),
              ("/nacos/v1/ns/instance", instance, "app", 4096),
              ("/nacos/v1/console/namespaces", space, "namespaceDesc", 4096)]
    with running("--core.param.check.enabled=false") as node:
        for target, fields, name, most in limits:
            refused = node.form("POST", target, **fields | {name: "x" * (most + 1)})
            assert refused[0] == 400 and b"at most %d" % most in refused[1], (name, refused)
            assert node.form("POST", target, **fields | {name: "x" * most})[0] == 200, name
        cluster = {"clusterName": "c", "checkPort": "1", "useInstancePort4Check": "true",
                   "healthChecker": '{"type":"NONE"}'}
        for method, route, fields, most in (
                ("PUT", "service", {"protectThreshold": "0"}, 262_144),
                ("PUT", "cluster", cluster, 16_384)):
            assert [node.form(method, f"/nacos/v1/ns/{route}", serviceName="s", **fields,
                              metadata="k=" + "x" * (size - 2))[0]
                    for size in (most, most + 1)] == [200, 400], route
        selector = json.dumps({"type": "label", "expression": "x" * 65_536})
        assert b"at most 65536" in node.form("POST", "/nacos/v1/ns/service", serviceName="t",
                                             selector=selector)[1]
        with contextlib.closing(node.sdk()) as sdk:
            large = {"serviceName": "u", "groupName": "g", "type": "registerInstance",
                     "instance": {"ip": "127.0.0.1", "port": 1, "metadata": {"k": "x" * MIB}}}
            answer = sdk.call_with("InstanceRequest", json.dumps(large).encode())
            assert "at most 1048576" in answer["message"], answer
        removal = {"dataId": "a", "group": "g", "src_user": "x" * 8193}
        assert node.form("DELETE", CONFIGS, **removal)[0] == 400
        assert send(node.server.port, "GET", f"{CONFIGS}?dataId=a&group=g") == (200, b"x")
        batch = "/nacos/v1/ns/instance/metadata/batch"
        assert [node.form("PUT", batch, serviceName="s", metadata=f"{key}={'x' * 600_000}")[0]
                for key in "aab"] == [200, 200, 400]
        names = "/nacos/v1/ns/service/names?expr=" + urllib.parse.quote(r"\pL{400}")
        assert send(node.server.port, "GET", names)[0] == 400
