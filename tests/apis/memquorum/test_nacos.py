"""Nodes register themselves in an external Nacos, which a second Muster plays."""

import contextlib
from typing import Any

import pytest

from apis.bridge.support import Registry
from apis.memquorum.clients import ON, engines, ok
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import becomes, same
from harness.support.http_client import fetch
from harness.support.server import Server, free_port

SERVICE = "memquorum-cluster"
SETTINGS = {**ON, "storage.partitions": 2}
# An instance that only expired would stay for 8 seconds.
REMOVAL_S = 5


def other_nacos() -> Server:
    return Server(name="memquorum-nacos", settings={"storage.partitions": 1}, ready_s=MAX_WAIT_S)


def listed(nacos: Server, key: str) -> dict[int, Any]:
    """One value of the metadata of each engine, by its port."""
    return {host["port"]: host["metadata"].get(key)
            for host in Registry(nacos.address).hosts(SERVICE)}


def failures(node: Node) -> list[str]:
    status = fetch("GET", node.server.url("/muster/v1/cluster/status", "")).ok().json
    return [warning["message"] for member in status["figures"]
            for warning in member.get("warnings", [])
            if warning["code"] == "external_system_failing"]


def test_node_is_registered_from_the_start_of_nacos_until_its_own_stop() -> None:
    with contextlib.closing(other_nacos()) as nacos:
        variables = {"NACOS_SERVER_ADDR": f"127.0.0.1:{free_port()}, http://{nacos.address}"}
        with nodes(1, {**SETTINGS, "memquorum.node.id": "first"}, variables) as (node,):
            port = node.grpc_port
            becomes(lambda: list(engines(node)), [port])
            becomes(lambda: ["cannot use Nacos" in text for text in failures(node)], [True])

            nacos.start()
            becomes(lambda: listed(nacos, "role"), {port: "LEADER"})
            becomes(lambda: listed(nacos, "shards"), {port: "0,1"})
            same(listed(nacos, "nodeId"), {port: "first"})
            assert Registry(nacos.address).hosts(SERVICE)[0]["ephemeral"]
            becomes(lambda: failures(node), [])

            # Only the response to a heartbeat can show the node that its instance is gone.
            registered_at = int(listed(nacos, "lastUpdate")[port])
            Registry(nacos.address).deregister(SERVICE, port)
            becomes(lambda: int(listed(nacos, "lastUpdate")[port]) > registered_at, True)

            same(node.server.stop(MAX_WAIT_S), 0)
            becomes(lambda: listed(nacos, "nodeId"), {}, within_s=REMOVAL_S)

            node.server.args.append(f"--nacos.server.addr={node.server.address}")
            node.server.start()
            node.server.wait_for_log("is this cluster")
            becomes(lambda: engines(node)[port]["instanceId"], "first")
            becomes(lambda: failures(node), [])
            same(node.server.stop(MAX_WAIT_S), 0)


@pytest.mark.long
def test_roles_follow_the_leadership() -> None:
    with (other_nacos() as nacos,
          nodes(3, {**SETTINGS, "memquorum.nacos.address": nacos.address}) as three):
        def leaders() -> list[str]:
            names = listed(nacos, "nodeId")
            return [names[port] for port, role in listed(nacos, "role").items() if role == "LEADER"]

        becomes(lambda: (len(listed(nacos, "role")), len(leaders())), (3, 1))
        moved = ok(three[0].ask("POST", "/api/v1/admin/transfer-leadership", {}))
        becomes(leaders, [moved["leaderId"]])
