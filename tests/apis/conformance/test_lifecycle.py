"""Every API while its node is starting, and while it is draining."""

import contextlib
import signal
import socket

from apis.conformance.endpoints import (
    HOST,
    STRICT,
    Endpoint,
    Node,
    all_endpoints,
    assert_none,
    node_with,
    one_per_api,
    receive,
)
from harness.support import grpc_connection as h2
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_curl import framed
from harness.support.server import is_listening, wait_until
from harness.support.slow_reader import frame

UNAVAILABLE = 14


def test_a_starting_node_serves_no_data() -> None:
    with node_with({}, has_majority=False) as node:
        # A Nacos SDK cannot even register its connection.
        closed = [each for each in all_endpoints() if each.has("rate-limited")
                  and each.scope != "anonymous" and each.listener != "sdk"
                  and not each.has("served-while-closed")]
        assert_none([f"{each}: {response}" for each in closed
                     if (response := node.call(each)).code not in (503, UNAVAILABLE)
                     and not (response.code == 500 and "STARTING" in response.text)])
        diagnostics = [each for each in all_endpoints() if each.has("served-while-closed")]
        assert diagnostics
        assert_none([f"{each}: {response}" for each in diagnostics
                     if (response := node.call(each)).code not in (200, 400)])
        # These words are what the APIs call their readiness checks.
        probes = [each for each in all_endpoints() if each.has("check-target")
                  and (each.path.endswith(("/ready", "/readiness", "/v1/health"))
                       or each.path == "/health")]
        assert len({each.product for each in probes}) >= 5, probes
        assert_none([f"{each}: {response}" for each in probes
                     if (response := node.call(each)).code < 500])


class HttpRequest:
    """The node has accepted its head, and waits for the body."""

    def __init__(self, node: Node, to: Endpoint) -> None:
        self.link = node.connect(to.listener)
        self.link.putrequest(to.method, to.target)
        self.link.putheader("Content-Length", "2")
        self.link.putheader("Expect", "100-continue")
        self.link.endheaders()
        assert b" 100 " in self.link.sock.recv(1024), f"{to}: its head was not accepted"

    def finish(self) -> bool:
        self.link.send(b"{}")
        return receive(self.link).code in (200, 401, 403)


class GrpcCall:
    """The node has accepted its headers, and waits for the message."""

    def __init__(self, node: Node, to: Endpoint) -> None:
        path, self.message = to.grpc_request
        self.link = socket.create_connection((HOST, node.ports[to.listener]), MAX_WAIT_S)
        self.incoming = self.link.makefile("rb")
        self.link.sendall(h2.PREFACE + frame(h2.SETTINGS, 0, 0) + frame(h2.SETTINGS, h2.ACK, 0)
                          + frame(h2.HEADERS, h2.END_HEADERS, 1, h2.request_headers(path))
                          + frame(h2.PING, 0, 0, bytes(8)))
        assert self.receives(h2.PING, h2.ACK), f"{to}: its headers were not accepted"

    def receives(self, kind: int, flag: int) -> bool:
        """False if the connection or the stream ends before such a frame."""
        while len(head := self.incoming.read(9)) == 9 and head[3] != h2.RESET:
            self.incoming.read(int.from_bytes(head[:3], "big"))
            if head[3] == kind and head[4] & flag:
                return True
        return False

    def finish(self) -> bool:
        with self.link, self.incoming, contextlib.suppress(ConnectionError):
            self.link.sendall(frame(h2.DATA, h2.END_STREAM, 1, framed(self.message)))
            return self.receives(h2.HEADERS, h2.END_STREAM)
        return False


def test_a_draining_node_finishes_accepted_requests() -> None:
    """The requests are anonymous in strict mode, so they change nothing."""
    with node_with({**STRICT, "server.shutdown.drain-timeout": 10 * MAX_WAIT_S}) as node:
        with_body = [each for each in all_endpoints() if each.method in ("POST", "PUT", "gRPC")
                     and each.has("rate-limited") and (each.is_http or not each.has("held"))]
        pending = {each: HttpRequest(node, each) if each.is_http else GrpcCall(node, each)
                   for each in one_per_api(with_body)}
        node.server.process.send_signal(signal.SIGTERM)

        def all_have_finished() -> bool:
            # The ports close one after the other, each when its requests have ended.
            for each in [each for each in pending
                         if not is_listening(node.ports[each.listener], HOST, MAX_WAIT_S)]:
                assert pending.pop(each).finish(), f"{each}: no response while draining"
            return not pending

        wait_until(all_have_finished, MAX_WAIT_S, lambda: f"the ports of {list(pending)} close")
        assert node.server.process.wait(MAX_WAIT_S) == 0
