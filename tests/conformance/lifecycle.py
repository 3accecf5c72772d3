"""Every API while its node is starting, and while it is draining."""

import signal
import socket

from conformance.endpoints import HOST, all_endpoints, assert_none, node_with, one_per_api, receive

from support.server import wait_until
from support.shared_doors import PATIENCE_S

UNAVAILABLE = 14


def a_starting_node_serves_no_data() -> None:
    with node_with({}, has_majority=False) as node:
        # A Nacos SDK cannot even register its connection.
        closed = [each for each in all_endpoints() if each.has("rate-limited")
                  and each.scope != "anonymous" and each.listener != "sdk"]
        assert_none([f"{each}: {response}" for each in closed
                     if (response := node.call(each)).code not in (503, UNAVAILABLE)
                     and not (response.code == 500 and "STARTING" in response.text)])
        # These words are what the APIs call their readiness checks.
        probes = [each for each in all_endpoints() if each.has("check-target")
                  and (each.path.endswith(("/ready", "/readiness", "/v1/health"))
                       or each.path == "/health")]
        assert len({each.product for each in probes}) >= 5, probes
        assert_none([f"{each}: {response}" for each in probes
                     if (response := node.call(each)).code < 500])


def is_listening(port: int) -> bool:
    try:
        socket.create_connection((HOST, port), PATIENCE_S).close()
    except OSError:
        return False
    return True


def a_draining_node_finishes_accepted_requests() -> None:
    """The requests are anonymous in strict mode, so they change nothing."""
    with node_with({"security.mode": "strict", "security.initial-admin-password": "Initial-pass-1",
                    "server.shutdown.drain-timeout": 10 * PATIENCE_S}) as node:
        pending = {}
        for each in one_per_api([each for each in all_endpoints()
                                 if each.method in ("POST", "PUT") and each.has("rate-limited")]):
            link = node.connect(each.listener)
            link.putrequest(each.method, each.target)
            link.putheader("Content-Length", "2")
            link.putheader("Expect", "100-continue")
            link.endheaders()
            assert b" 100 " in link.sock.recv(1024), f"{each}: its head was not accepted"
            pending[each] = link
        node.server.process.send_signal(signal.SIGTERM)

        def all_have_finished() -> bool:
            # The ports close one after the other, each when its requests have ended.
            for each in [each for each in pending if not is_listening(node.ports[each.listener])]:
                link = pending.pop(each)
                link.send(b"{}")
                assert receive(link).code in (200, 401, 403), each
            return not pending

        wait_until(all_have_finished, PATIENCE_S, lambda: f"the ports of {list(pending)} close")
        assert node.server.process.wait(PATIENCE_S) == 0


CHECKS = [a_starting_node_serves_no_data, a_draining_node_finishes_accepted_requests]
