"""Instances with HTTP heartbeats, while one node is cut off and after it has returned."""

import contextlib
import json

import pytest

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import Server, wait_until
from system.cluster import network

PATH = "/nacos/v1/ns/instance"
# The second is longer than a node needs to notice the loss of its majority.
TIMEOUTS = json.dumps({"preserved.heart.beat.interval": "1000",
                       "preserved.heart.beat.timeout": "12000",
                       "preserved.ip.delete.timeout": "13000"})
LIVING, DYING = set(range(1, 13)), set(range(21, 41))
DEREGISTERED = set(range(51, 57))
FOR_A_MOMENT = json.dumps({"preserved.heart.beat.interval": "1000",
                           "preserved.heart.beat.timeout": "2000",
                           "preserved.ip.delete.timeout": "2000"})
FOR_AN_HOUR = json.dumps({"preserved.heart.beat.timeout": "3600000",
                          "preserved.ip.delete.timeout": "3600000"})


def call(node: Server, method: str, path: str, **values: object) -> str:
    with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as to:
        status, text = to.call(method, PATH + path, serviceName="web", **values)
    assert status == 200, text
    return text


def healthy_ports(node: Server) -> set[int]:
    return {one["port"] for one in json.loads(call(node, "GET", "/list"))["hosts"]
            if one["healthy"]}


@pytest.mark.usefixtures("network_namespaces")
def test_the_minority_neither_loses_nor_revives_instances() -> None:
    def beat(ports: set[int]) -> None:
        for port in ports:
            call(first, "PUT", "/beat", ip="127.0.0.1", port=port)

    def is_only_living(node: Server) -> bool:
        beat(LIVING)
        assert healthy_ports(last) >= LIVING, "the node that was cut off lost a living instance"
        seen.update(healthy_ports(first))
        return len(json.loads(call(node, "GET", "/list"))["hosts"]) == len(LIVING)

    seen: set[int] = set()
    with (contextlib.closing(network.Namespaces(3)) as places,
          Cluster.on_network(places, "cut-off-instances") as cluster):
        first, _, last = cluster.nodes
        # For a moment after the start, the first member that is UP gets all clients. That moment
        # has passed once an instance has expired.
        cluster.wait_all_up()
        call(first, "POST", "", ip="127.0.0.1", port=60, metadata=FOR_A_MOMENT)
        wait_until(lambda: healthy_ports(first), MAX_WAIT_S, "the first instance")
        wait_until(lambda: not json.loads(call(first, "GET", "/list"))["hosts"], MAX_WAIT_S,
                   "the first expiry")
        for port in LIVING | DYING:
            call(first, "POST", "", ip="127.0.0.1", port=port, metadata=TIMEOUTS)
        wait_until(lambda: healthy_ports(last) == LIVING | DYING, MAX_WAIT_S, "all instances")
        beat(LIVING | DYING)
        for other in (0, 1):
            places.cut_both(2, other)
        wait_until(lambda: is_only_living(first), 2 * MAX_WAIT_S, "the majority's expiry", 0.5)
        assert healthy_ports(last) == LIVING | DYING
        # The majority has never listed these, and they would not expire.
        for port in DEREGISTERED:
            call(last, "POST", "", ip="127.0.0.1", port=port, metadata=FOR_AN_HOUR)
        wait_until(lambda: healthy_ports(last) >= DEREGISTERED, MAX_WAIT_S, "the new instances")
        # Only the clocks order the two sides, and an expiry shows that they have moved on.
        call(first, "POST", "", ip="127.0.0.1", port=60, metadata=FOR_A_MOMENT)
        wait_until(lambda: is_only_living(first), MAX_WAIT_S, "another expiry", 0.2)
        for port in DEREGISTERED:
            call(first, "DELETE", "", ip="127.0.0.1", port=port)
        seen.clear()
        places.heal()
        wait_until(lambda: is_only_living(last), 2 * MAX_WAIT_S, "the minority's expiry", 0.2)
        assert not seen & DEREGISTERED, "a deregistered instance came back"
        # Only its own clients, about a third, can return to the others for a moment.
        assert not seen >= DYING, "the minority brought back the clients of other nodes"
        wait_until(lambda: is_only_living(first), MAX_WAIT_S, "the same list everywhere", 0.2)


def register_by_grpc(stack: contextlib.ExitStack, node: Server, port: int) -> GrpcConnection:
    sdk = GrpcConnection(node.host, node.sdk_port, MAX_WAIT_S, "naming")
    stack.callback(sdk.close)
    _, response = sdk.call("InstanceRequest", {
        "namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "web",
        "type": "registerInstance",
        "instance": {"ip": "127.0.0.1", "port": port, "clusterName": "DEFAULT", "weight": 1.0,
                     "healthy": True, "enabled": True, "ephemeral": True}})
    assert response["resultCode"] == 200, response
    return sdk


def test_a_thawed_node_keeps_a_client_that_has_moved() -> None:
    moving, marker, ended = 1, 2, 3
    with Cluster.on_loopback(3) as cluster, contextlib.ExitStack() as stack:
        former, successor, frozen = cluster.nodes
        cluster.wait_all_up()
        leaving = [register_by_grpc(stack, former, port) for port in (moving, ended)]
        wait_until(lambda: healthy_ports(frozen) == {moving, ended}, MAX_WAIT_S, "the instances")
        with frozen.paused():
            for node in (former, successor):
                node.wait_for_log(f"member {frozen.address} is DOWN")
            register_by_grpc(stack, successor, moving)
            for sdk in leaving:
                sdk.close()
            register_by_grpc(stack, former, marker)
            wait_until(lambda: healthy_ports(former) == {moving, marker}, MAX_WAIT_S, "the move")
            # The former owner's response must arrive first.
            cluster.pause(successor)
        wait_until(lambda: marker in healthy_ports(frozen), MAX_WAIT_S, "the first comparison")
        listed = healthy_ports(frozen)
        cluster.resume(successor)
        assert moving in listed
        wait_until(lambda: healthy_ports(frozen) == {moving, marker}, MAX_WAIT_S, "the removal")
