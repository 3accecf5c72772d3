"""Ordinary traffic through a real Envoy, without any rule."""

import collections
import concurrent.futures
import socket

from apis.xds.nodes import Node
from apis.xds.proxies import Backend, Envoy
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until


def test_usual_requests_arrive(node: Node) -> None:
    envoy = Envoy(node)
    busy = socket.create_server(("127.0.0.1", envoy.port))
    with Backend("usual") as backend, busy, envoy:
        # The bootstrap file's own cluster has the second name.
        for name in ("usual", "muster"):
            node.define(name)
            node.register(name, backend.port)
        wait_until(lambda: "cannot bind" in str(node.status(envoy.id)), MAX_WAIT_S, "a busy port")
        busy.close()
        for host in ("muster", "usual", "usual.service.consul", "usual.default.svc.cluster.local"):
            envoy.wait_for(host, "usual")
        for protocol, response in (("websocket", "101"), ("TLS/1.2", "usual /")):
            offer = {"Connection": "Upgrade", "Upgrade": protocol}
            assert envoy.get("usual", "/", offer) == response
        with socket.create_connection(("127.0.0.1", envoy.port), MAX_WAIT_S) as link:
            link.sendall(b"GET / HTTP/1.0\r\nHost: usual\r\n\r\n")
            assert b" 200 " in link.makefile("rb").readline()
        listeners = envoy.admin("/config_dump?resource=dynamic_listeners")
        assert '"stream_idle_timeout": "0s"' in listeners


def test_failing_instances_are_avoided(node: Node) -> None:
    with (Backend("up") as one, Backend("up") as two, Backend("bad", 500) as failing,
          socket.socket() as closed, Envoy(node) as envoy):
        closed.bind(("127.0.0.1", 0))
        node.define("crashed")
        node.define("outlier", {"outlier_consecutive_5xx": "2"})
        for name, third in (("crashed", closed.getsockname()[1]), ("outlier", failing.port)):
            for port in (one.port, two.port, third):
                node.register(name, port)
            wait_until(lambda name=name: envoy.admin(f"/stats?filter={name}.membership_total")
                       .endswith(": 3"), MAX_WAIT_S, "three instances")
            envoy.wait_for(name, "up")
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            seen = collections.Counter(pool.map(lambda _: envoy.get("crashed"), range(150)))
        assert seen == {"up /": 150}, seen
        assert envoy.admin("/stats?filter=outlier.outlier_detection.ejections_active")[-3:] == ": 1"
