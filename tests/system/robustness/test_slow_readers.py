"""Responses that clients do not read share one memory budget."""

import contextlib
from collections.abc import Callable, Iterator

from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.grpc_connection import END_STREAM, SETTINGS, GrpcConnection
from harness.support.http_client import fetch, metric
from harness.support.server import wait_until
from harness.support.slow_reader import SlowReader, grpc_reader, http1_reader, http2_reader
from harness.support.stopping import stop_cleanly

MIB = 1 << 20
BUDGET = 8 * MIB
CONTENT = b"x" * MIB
# The first is rendered once for all clients, the second for each request.
SHARED = "/nacos/v1/cs/configs?dataId=big&group=g"
COPIED = "/nacos/v3/client/cs/config?dataId=big&groupName=g"
MEMORY_GET = "/com.github.sydowma.memquorum.MemQuorumService/Get"
ENHANCE_YOUR_CALM = 11
UNSENT_BYTES = "muster_unsent_response_bytes"
EVICTIONS = "muster_unsent_response_evictions_total"


@contextlib.contextmanager
def with_large_config() -> Iterator[tuple[Node, contextlib.ExitStack]]:
    """Readers on the stack are closed at the end, and must leave nothing in the budget."""
    settings = {"limits.unsent-responses": BUDGET, "memquorum.enabled": "true"}
    with nodes(1, settings, name="slow-readers") as (node,):
        server = node.server
        fetch("POST", server.url("/v1/cs/configs"),
              form={"dataId": "big", "group": "g", "content": CONTENT}).ok()
        with contextlib.ExitStack() as stack:
            yield node, stack
        wait_until(lambda: metric(server, UNSENT_BYTES) == 0, MAX_WAIT_S, "the budget is free")
        stop_cleanly([server])


class StalledSdk(GrpcConnection):
    """Nacos responds only to registered connections."""

    def stall(self) -> SlowReader:
        self._socket.sendall(self._frame(SETTINGS, 0, 0, b"\0\4\0\0\0\0"))  # no window
        self._stream += 2
        self._send(self._stream, "/Request/request", END_STREAM, self._payload(
            "ConfigQueryRequest", {"dataId": "big", "group": "g", "module": "config"}))
        while self._read_frame()[2] != self._stream:
            pass
        return SlowReader(self._socket)


def test_stalled_clients_make_room_on_every_port() -> None:
    with with_large_config() as (node, stack):
        server = node.server
        value = {"userId": "u", "key": "k", "value": CONTENT.decode()}
        assert node.ask("POST", "/api/v1/memory/set", value).status == 200
        ways: list[Callable[[], SlowReader]] = [
            lambda: grpc_reader(node.grpc_port, MEMORY_GET, b"\x0a\x01u\x12\x01k"),
            lambda: http1_reader(server.port, COPIED), lambda: http2_reader(server.port, COPIED),
            lambda: StalledSdk(server.host, server.sdk_port, MAX_WAIT_S).stall()]
        # Each protocol has to make room for the next one.
        earlier: list[SlowReader] = []
        readers: list[SlowReader] = []

        def are_earlier_ones_gone() -> bool:
            return (all(each.is_disconnected() for each in earlier)
                    and sum(not each.is_disconnected() for each in readers) <= BUDGET // MIB)

        for way in (*ways, ways[0]):
            readers = [stack.enter_context(way()) for _ in range(16)]
            wait_until(are_earlier_ones_gone, MAX_WAIT_S, "the oldest readers are disconnected")
            assert 0 < metric(server, UNSENT_BYTES) <= BUDGET
            copy = fetch("GET", server.url(COPIED, "")).ok().json
            assert copy["data"]["content"] == CONTENT.decode()
            assert server.ready()
            earlier = readers
        assert metric(server, EVICTIONS) >= 64
        late = stack.enter_context(http1_reader(server.port, COPIED))
        assert CONTENT in late.read_body()


def test_a_shared_response_counts_once() -> None:
    with with_large_config() as (node, stack):
        server = node.server
        assert fetch("GET", server.url(SHARED, "")).ok().body == CONTENT
        plain = [stack.enter_context(http1_reader(server.port, SHARED)) for _ in range(20)]
        multiplexed = stack.enter_context(http2_reader(server.port, SHARED, streams=20))
        wait_until(lambda: metric(server, UNSENT_BYTES) >= MIB, MAX_WAIT_S, "it is counted")
        assert metric(server, UNSENT_BYTES) < 3 * MIB  # with spare capacity
        assert plain[0].read_body() == CONTENT
        assert not multiplexed.resets and metric(server, EVICTIONS) == 0


def test_one_connection_gets_half_of_the_budget() -> None:
    with with_large_config() as (node, stack):
        reader = stack.enter_context(http2_reader(node.server.port, COPIED, streams=12))
        bodies = reader.read_bodies()
        assert 1 <= len(bodies) <= 4 and all(CONTENT in body for body in bodies), len(bodies)
        assert list(reader.resets.values()) == [ENHANCE_YOUR_CALM] * (12 - len(bodies))
