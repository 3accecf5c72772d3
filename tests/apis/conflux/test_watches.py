"""Watches by server-sent events (curl), WebSocket and gRPC."""

import contextlib
import datetime
import http.client
import json
import re
import resource
import socket
import time
from collections.abc import Iterator, Sequence
from typing import Any

import grpc
from websockets.exceptions import InvalidStatus
from websockets.sync.client import connect

from apis.conflux.shared import (
    PASSWORD,
    SETTINGS,
    Config,
    cluster,
    create,
    fresh,
    guarded,
    ok,
    refused,
    single,
)
from apis.conflux.tenants import nacos_status
from apis.conflux.watches import Events, by_curl, expect, grpc_watch, sent_events, target
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import in_parallel
from harness.support.grpc_stubs import code_of
from harness.support.server import wait_until

KEPT = 128


def open_socket(node: Node, path: str, **more: Any) -> Any:
    return connect(f"ws://127.0.0.1:{node.http_port}{path}", proxy=None, open_timeout=MAX_WAIT_S,
                   **more)


@contextlib.contextmanager
def by_websocket(node: Node, keys: Sequence[str], token: str = "") -> Iterator[Events]:
    with open_socket(node, target(keys, access_token=token)) as line:
        yield iter(lambda: json.loads(line.recv(MAX_WAIT_S)), None)


def grpc_events(call: Any) -> Events:
    """In the shape of the other two."""
    try:
        for event in call:
            name = event.identifier
            yield {"event_type": event.EventType.Name(event.event_type),
                   "key": f"{name.tenant}/{name.app}/{name.env}/{name.config_name}",
                   "new_version": event.new_version, "description": event.description,
                   "timestamp": event.timestamp.ToJsonString()}
    except grpc.RpcError as end:
        yield {"event_type": "CLOSED", "code": end.code().name.lower()}


@contextlib.contextmanager
def by_grpc(node: Node, keys: Sequence[str], token: str = "") -> Iterator[Events]:
    call = grpc_watch(node, keys, token)
    try:
        yield grpc_events(call)
    finally:
        call.cancel()


@contextlib.contextmanager
def in_all_ways(at: Sequence[Node], keys: Sequence[str], token: str = "") -> Iterator[list[Events]]:
    with contextlib.ExitStack() as stack:
        streams = [stack.enter_context(way(node, keys, token))
                   for node in at for way in (by_curl, by_websocket, by_grpc)]
        expect(streams, event_type="SUBSCRIBED")
        yield streams


def watchers(node: Node) -> int:
    found = re.search(r"^conflux_watch_subscribers_total (\d+)", node.ask("GET", "/metrics").text,
                      re.M)
    assert found
    return int(found[1])


def test_releases_reach_watchers_at_all_nodes() -> None:
    tenant, text = fresh(), 'two\n\ndata: "é"'
    keys = [f"{tenant}/shop/prod/{name}" for name in ("a.toml", "b.toml")]
    with in_all_ways(cluster(), keys) as streams:
        a = create(cluster()[0], tenant=tenant, name="a.toml")
        expect(streams, event_type="UPSERT", key=keys[0], new_version=1)
        # These two cause no event: the next event is the release.
        create(cluster()[0], tenant=tenant, name="c.toml")
        assert a.ask("POST", "/versions", {"content": "n = 2\n"}).status in (200, 201)
        ok(a.through(cluster()[1]).ask("POST", "/publish",
                                       {"content": "n = 3\n", "description": text}))
        event = expect(streams, event_type="UPSERT", key=keys[0], new_version=3, description=text)
        assert abs(datetime.datetime.fromisoformat(event["timestamp"]).timestamp()
                   - time.time()) < 3600
        # A node that has reported a release has it.
        assert [a.through(node).fetch().text for node in cluster()] == ["n = 3\n"] * 3
        create(cluster()[2], tenant=tenant, name="b.toml")
        expect(streams, event_type="UPSERT", key=keys[1])
        ok(a.ask("POST", "/rollback", {"version_id": 1}))
        expect(streams, event_type="UPSERT", key=keys[0], new_version=1)
        ok(a.ask("DELETE"))
        expect(streams, event_type="DELETE", key=keys[0], new_version=0)


def test_conflux_own_clients_get_only_events_they_know(config: Config) -> None:
    wait_until(lambda: watchers(config.node) == 0, MAX_WAIT_S, "earlier watchers are gone")
    call = grpc_watch(config.node, [config.path], confirm=False)
    wait_until(lambda: watchers(config.node) == 1, MAX_WAIT_S, "the watch is in place")
    ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))
    expect([grpc_events(call)], event_type="UPSERT", new_version=2)
    call.cancel()


def test_a_websocket_changes_what_it_watches() -> None:
    a, b = create(single()), create(single())
    with open_socket(a.node, "/api/v1/watch", origin=a.node.url) as line:
        events = [iter(lambda: json.loads(line.recv(MAX_WAIT_S)), None)]
        for bad in ("{", "[]", '{"type":"subscribe"}', '{"type":"subscribe","keys":[]}',
                    json.dumps({"type": "subscribe", "keys": [a.path, "a/b"]})):
            line.send(bad)
            expect(events, event_type="REFUSED", code="invalid_argument")
        ok(a.ask("POST", "/publish", {"content": "n = 2\n"}))
        line.send(json.dumps({"type": "subscribe", "keys": [a.path, b.path]}))
        line.send(json.dumps({"type": "unsubscribe", "keys": [a.path]}))
        expect(events, event_type="SUBSCRIBED", keys=[a.path, b.path])
        expect(events, event_type="UNSUBSCRIBED", keys=[a.path])
        for config in (a, b):
            ok(config.ask("POST", "/publish", {"content": "n = 3\n"}))
        expect(events, event_type="UPSERT", key=b.path)


def socket_status(node: Node, path: str, **more: Any) -> int:
    try:
        with open_socket(node, path, **more):
            return 101
    except InvalidStatus as refusal:
        return int(refusal.response.status_code)


def test_bad_watches_are_refused(node: Node) -> None:
    for keys in ([], ["a/b/c"], ["a/b/c/d", "a/b/c/*"], ["a//c/d"], ["a/b/c/d/e"]):
        refused(node.ask("GET", target(keys)), 400)
    refused(node.ask("GET", target(["a/b/c/d"] * 1001)), 400, "too many parameters")
    refused(guarded()[0].ask("GET", target(["a/b/c/d"] * 1001)), 400, "too many parameters")
    for keys in ([], ["a/b/c"], [f"a/b/c/{n}" for n in range(1001)]):
        assert code_of(next, grpc_watch(node, keys)) == "INVALID_ARGUMENT"
    for origin in ("http://pages.example", "null", "http://127.0.0.1:1"):
        assert socket_status(node, target(["a/b/c/d"]), origin=origin) == 403


def release_often(config: Config, count: int) -> None:
    def once(n: int) -> None:
        ok(config.ask("PUT", "/releases", {"releases": [{"version_id": 1, "priority": n + 1}],
                                           "comment": "x" * 4000}))

    in_parallel(once, range(count), threads=32)
    ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))


def test_slow_readers_get_a_lagged_event() -> None:
    config, count = create(single()), 1400  # more than any of the two connections holds
    line = http.client.HTTPConnection("127.0.0.1")
    line.sock = socket.socket()
    line.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    line.sock.settimeout(MAX_WAIT_S)
    with contextlib.closing(line), by_grpc(config.node, [config.path]) as calls:
        line.sock.connect(("127.0.0.1", config.node.http_port))
        line.request("GET", target([config.path]))
        streams = [sent_events(line.getresponse()), calls]
        expect(streams, event_type="SUBSCRIBED")
        release_often(config, count)
        for stream in streams:
            types: list[str] = []
            while (event := next(stream)).get("new_version") != 2:
                assert event.get("key") == config.path, event
                types.append(event["event_type"])
            assert "LAGGED" in types and len(types) < count, len(types)
            assert types[::-1].index("LAGGED") >= KEPT - 1


def test_watching_needs_permission_to_fetch() -> None:
    node, root = guarded()
    config, other = create(node, token=root), create(node, token=root)
    who = {"username": fresh("user"), "password": PASSWORD}
    users = f"/tenants/{config.tenant}/users"
    ok(node.ask("POST", users, {**who, "role": "viewer"}, token=root), 201)
    viewer = ok(node.ask("POST", "/api/v1/auth/login", who))["token"]
    for keys, token, status, code in (([config.path], "", 401, "UNAUTHENTICATED"),
                                      ([config.path], f"{viewer}x", 401, "UNAUTHENTICATED"),
                                      ([config.path, other.path], viewer, 403, "PERMISSION_DENIED"),
                                      ([f"{other.path}x"], viewer, 403, "PERMISSION_DENIED")):
        refused(node.ask("GET", target(keys), token=token), status)
        assert socket_status(node, target(keys, access_token=token)) == status
        assert code_of(next, grpc_watch(node, keys, token)) == code
    with open_socket(node, target([], access_token=viewer)) as line:
        line.send(json.dumps({"type": "subscribe", "keys": [other.path]}))
        assert json.loads(line.recv(MAX_WAIT_S))["code"] == "permission_denied"
    with in_all_ways([node], [config.path], viewer) as streams:
        ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))
        expect(streams, event_type="UPSERT")
        ok(node.ask("DELETE", f"{users}/{who['username']}/roles/viewer", token=root))
        ok(config.ask("POST", "/publish", {"content": "n = 3\n"}))
        expect(streams, event_type="CLOSED", code="permission_denied")
    # Also while nothing is released.
    ok(node.ask("POST", f"{users}/{who['username']}/roles", {"role": "viewer"}, token=root))
    with in_all_ways([node], [config.path], viewer) as streams:
        assert nacos_status(node, "/v3/auth/user", root, "DELETE", username=who["username"]) == 200
        expect(streams, event_type="CLOSED", code="unauthenticated")


def test_five_thousand_watchers_get_events_until_a_stop() -> None:
    count = 5000
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))

    def hear_all(word: bytes) -> None:
        for line in lines:
            heard = b""
            while word not in heard:
                heard += (more := line.recv(4096))
                assert more, f"{heard!r} has no {word!r}"

    # The ports divide the process' open files by what each of them may take.
    settings = {**SETTINGS, "server.grpc.max-connections": 100}
    with nodes(1, settings, name="conflux-watched") as (node,), contextlib.ExitStack() as stack:
        config, lines = create(node), []
        for _ in range(count):
            lines.append(stack.enter_context(
                socket.create_connection(("127.0.0.1", node.http_port), MAX_WAIT_S)))
            lines[-1].sendall(f"GET {target([config.path])} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
        hear_all(b"event: subscribed")
        assert watchers(node) == count
        ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))
        hear_all(b'"new_version":2')
        stack.close()
        wait_until(lambda: watchers(node) == 0, MAX_WAIT_S, "all who left are forgotten")
        with in_all_ways([node], [config.path]) as streams:
            assert node.server.stop(MAX_WAIT_S) == 0
            expect(streams, event_type="CLOSED", code="unavailable")
