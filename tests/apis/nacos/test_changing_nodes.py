"""What a client gets from one node after it has used another."""

import gzip
import json
import socket
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from harness.support.cluster import Cluster
from harness.support.grpc_pushes import PushedConnection
from harness.support.naming_admin import HERE, MAX_WAIT_S, Operator
from harness.support.server import Server, wait_until
from system.cluster import clocks

LIST = "/v1/ns/instance/list"
ServiceInfo = dict[str, Any]


@pytest.fixture(scope="module")
def nodes() -> Iterator[list[Server]]:
    with Cluster.on_loopback(3, settings={"naming.empty-service.auto-clean": "false"}) as cluster:
        cluster.wait_all_up()
        yield cluster.nodes


def register(node: Server, service: str, port: int) -> None:
    Operator(node).register(service, port, ephemeral=True, metadata="enableClientBeat=true")


def poll(node: Server, service: str, path: str = LIST, **more: Any) -> ServiceInfo:
    return dict(Operator(node).does("GET", path, serviceName=service, **more))


def unchanged_since(nodes: list[Server], service: str) -> int:
    """Registers an instance, and returns a stamp with which a node that is cut off could have
    sent another list after that."""
    register(nodes[0], service, 1)
    wait_until(lambda: all(poll(node, service)["hosts"] for node in nodes), MAX_WAIT_S,
               "all nodes list the instance")
    next_second = int(time.time()) + 1
    wait_until(lambda: time.time() > next_second + 0.002, MAX_WAIT_S, "the next second begins")
    return next_second * 1000


def connect(node: Server) -> PushedConnection:
    return PushedConnection(node.host, node.sdk_port, MAX_WAIT_S, "naming")


def ask(sdk: PushedConnection, kind: str, service: str, **more: Any) -> ServiceInfo:
    request = {"namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": service}
    return dict(sdk.call(kind, request | more)[1]["serviceInfo"])


def next_push(sdk: PushedConnection) -> ServiceInfo:
    while True:
        sdk.wait(MAX_WAIT_S)
        assert sdk.pushes, "no list was pushed"
        kind, body = sdk.pushes.pop(0)
        if kind == "NotifySubscriberRequest":
            return dict(body["serviceInfo"])


def test_an_sdk_gets_a_newer_list_from_its_new_node(nodes: list[Server]) -> None:
    known_stamp = unchanged_since(nodes, "cart")
    with closing(connect(nodes[1])) as sdk:
        lists = [ask(sdk, "ServiceQueryRequest", "cart"),
                 ask(sdk, "ServiceQueryRequest", "cart", cluster="DEFAULT"),
                 ask(sdk, "SubscribeServiceRequest", "cart", subscribe=True), next_push(sdk)]
        assert [len(info["hosts"]) for info in lists] == [1] * 4
        (first_stamp,) = {info["lastRefTime"] for info in lists}
        assert first_stamp > known_stamp
        register(nodes[0], "cart", 2)
        while len((changed := next_push(sdk))["hosts"]) < 2:
            pass
        assert changed["lastRefTime"] > first_stamp
        assert ask(sdk, "ServiceQueryRequest", "cart")["lastRefTime"] >= changed["lastRefTime"]


def test_an_sdk_can_leave_a_node_whose_clock_is_ahead(tmp_path: Path) -> None:
    offset = tmp_path / "offset"
    offset.write_text("+4\n")
    ahead, other = Server(env=clocks.environment(offset), ready_s=60), Server(ready_s=60)

    def first_stamp(node: Server) -> int:
        with closing(connect(node)) as sdk:
            return int(ask(sdk, "ServiceQueryRequest", "cart")["lastRefTime"])

    def gets_newer_list() -> bool:
        known_stamp = first_stamp(ahead)
        # The offset is measured only to within a round trip.
        return first_stamp(other) > known_stamp - 500

    with Cluster([ahead, other, Server(ready_s=60)]):
        register(ahead, "cart", 1)
        wait_until(lambda: poll(other, "cart")["hosts"], MAX_WAIT_S, "the instance is listed")
        wait_until(gets_newer_list, MAX_WAIT_S, "lists are as new as the fastest clock")


def test_a_poller_gets_no_older_list_from_any_node(nodes: list[Server]) -> None:
    known_stamp = unchanged_since(nodes, "shop")
    for node in nodes:
        for info in (poll(node, "shop"), poll(node, "shop", clusters="DEFAULT"),
                     poll(node, "shop", "/v2/ns/instance/list")):
            assert len(info["hosts"]) == 1
            assert info["lastRefTime"] >= known_stamp


@pytest.mark.long
def test_a_repeated_datagram_is_as_new_as_a_poll(nodes: list[Server]) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as pushes:
        pushes.bind((HERE, 0))
        pushes.settimeout(MAX_WAIT_S)

        def receive() -> ServiceInfo:
            datagram = pushes.recv(65536)
            text = datagram if datagram.startswith(b"{") else gzip.decompress(datagram)
            return dict(json.loads(json.loads(text)["data"]))

        poll(nodes[1], "pay", headers={"User-Agent": "Nacos-Java-Client:v1.4.1"},
             udpPort=pushes.getsockname()[1], clientIP=HERE)
        register(nodes[1], "pay", 1)
        while not (first := receive())["hosts"]:
            pass
        assert receive()["lastRefTime"] > first["lastRefTime"]


def test_an_empty_service_is_deleted_on_all_nodes(nodes: list[Server]) -> None:
    def exists(node: Server) -> bool:
        return Operator(node).call("GET", "service", serviceName="old")[0] == 200

    unchanged_since(nodes, "old")
    Operator(nodes[0]).does("DELETE", "instance", serviceName="old", ip=HERE, port=1,
                            ephemeral=True)
    wait_until(lambda: not any(poll(node, "old")["hosts"] for node in nodes), MAX_WAIT_S,
               "no node lists the instance")
    assert all(map(exists, nodes))
    Operator(nodes[0]).does("DELETE", "service", serviceName="old")
    assert not exists(nodes[0])
    wait_until(lambda: not any(map(exists, nodes)), MAX_WAIT_S, "no node has the service")
    Operator(nodes[1]).register("old", 1)  # it can be persistent now
