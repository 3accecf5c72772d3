"""Readiness follows storage, leaders and signals; liveness none of them."""

import socket
from contextlib import closing

import pytest

from harness.support.cluster import Cluster
from harness.support.server import Server, is_listening, wait_until
from harness.support.volume import SmallVolume
from system.monitoring.asking import ALL_METRICS, CONFIG, DEADLINE_S, ask, expect_metrics, value_in


def expect_down(node: Server, *components: str) -> None:
    def down() -> tuple[str, ...]:
        found = ask(node.port, "/health").json["components"]
        return tuple(name for name in found if found[name]["status"] != "UP")

    def statuses() -> set[int]:
        return {ask(node.port, path).status
                for path in ("/health", "/health/ready", "/nacos/v3/console/health")}
    wait_until(lambda: set(components) <= set(down())
               and statuses() == {503 if components else 200},
               DEADLINE_S, lambda: f"{components} are down, not {down()}", 0.1)
    assert ask(node.port, "/health/live").json == {"status": "UP"}


def test_node_without_a_majority_is_live_but_not_ready() -> None:
    with Cluster.on_loopback(3, name="health", ready_s=DEADLINE_S,
                             settings={"storage.partitions": 1}) as cluster:
        nodes = cluster.nodes
        left, *others = nodes
        expect_down(left)
        wait_until(lambda: sum(ask(node.port, "/v3/console/health").json["cluster"]["isLeader"]
                               for node in nodes) == 1, DEADLINE_S, "one says that it leads")
        for node in others:
            node.kill9()
        expect_down(left, "cluster")
        assert left.ready(), "Nacos' readiness asks for no leader"
        expect_metrics(left, {"nacos_monitor leaderStatus": 0, "batata_cluster_size": 3})
        breakers = [f"muster_breaker_state peer 127.0.0.1:{node.port}" for node in others]
        expect_metrics(left, dict.fromkeys(breakers, 1))
        others[0].start(wait=False)
        expect_metrics(left, {breakers[0]: 0, breakers[1]: 1})
        expect_down(left)
        assert ask(left.port, "/health").json["breakers"] == {"peer": "open"}


def test_stopping_is_not_ready() -> None:
    with (Server(name="stopping", settings={"server.shutdown.drain-timeout": 120}) as node,
          socket.create_connection((node.host, node.port), DEADLINE_S) as probe):
        assert ask(node.port, "/v3/console/health/detailed").json == {
            "status": "UP", "database": {"status": "UP"},
            "cluster": {"status": "UP", "memberCount": 1, "isLeader": True}}
        # A request whose body is awaited outlives the listener.
        probe.sendall(b"GET /health/ready HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
                      b"Content-Length: 1\r\n\r\n")
        assert b" 100 " in probe.recv(1024)
        node.process.terminate()
        wait_until(lambda: not is_listening(node.port), DEADLINE_S, "the port is closed")
        probe.sendall(b"x")
        answer = probe.recv(1024)
        assert b" 503 " in answer and b"is stopping" in answer, answer


@pytest.mark.usefixtures("mount_namespaces")
def test_full_disk_is_not_ready() -> None:
    with closing(Server(name="full")) as node, closing(SmallVolume(node.data, 256)) as volume:
        node.wrap = list(volume.inside)
        node.start()
        volume.fill()
        wait_until(lambda: ask(node.port, CONFIG, form={"content": "x" * 2**20}).status != 200,
                   DEADLINE_S, "a write is refused")
        expect_down(node, "storage")
        expect_metrics(node, {"muster_serving": 0, "muster_storage_stopped": 1})
        assert value_in(ask(node.port, ALL_METRICS).text, "nacos_exception_total disk")
        volume.free()
        expect_down(node)
        node.kill9()
