"""Calls through gRPC's xDS clients. They share one scenario, because starting them is slow."""

import contextlib
import json
from typing import Any

from apis.xds.grpc_clients import GrpcClients, grpc_backend
from apis.xds.nodes import REQUESTS, TENTH, Node, nodes, rule, split, versions
from apis.xds.registration import NacosSdk, deregister_in_consul, register_in_consul
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until


def connected_to(node: Node) -> list[Any]:
    return next(row["clients"] for row in node.status()["nodes"]
                if row["address"] == node.server.address)


def assert_accepted_all(node: Node, clients: GrpcClients) -> None:
    def settled() -> bool:
        rows = connected_to(node)
        types = [one for row in rows for one in row["types"]]
        assert not any("lastNack" in one for one in types), rows
        return (sorted(row["id"] for row in rows) == [client.name for client in clients.all]
                and [one["state"] for one in types] == ["synced"] * 4 * len(rows))

    wait_until(settled, MAX_WAIT_S, lambda: f"all accepted: {connected_to(node)}")


def follow_routes(node: Node, clients: GrpcClients) -> None:
    with clients.without_failures("v1", "v2"):
        node.put_rule("rpc", versions("rpc"), rule("VirtualService", hosts=["rpc"], http=[
            {"match": [{"headers": {"x-user": {"exact": "ann"}}}], "route": split("rpc", v2=1)},
            {"route": split("rpc", v1=90, v2=10), "timeout": "60s", "retries": {"attempts": 2}}]))
        clients.wait_for("v2", user="ann")
    for client in clients.all:
        counts = client.count(REQUESTS)
        assert counts["v2"] in TENTH and counts["v1"] == REQUESTS - counts["v2"], (
            client.describe(counts))
    node.put_rule("rpc", versions("rpc"), rule("VirtualService", hosts=["rpc"], http=[
        {"match": [{"method": {"exact": "GET"}}], "route": split("rpc", v2=1)},
        {"match": [{"headers": {"x-user": {"exact": "eve"}}}], "route": split("rpc", v1=1),
         "fault": {"abort": {"grpcStatus": "DATA_LOSS", "percentage": {"value": 100}}}},
        {"match": [{"headers": {"x-user": {"exact": "bob"}}}],
         "route": [{"destination": {"host": "later"}}]},
        {"match": [{"withoutHeaders": {"x-beta": {"exact": "1"}}, "method": {"exact": "POST"}}],
         "route": split("rpc", v1=1)},
        {"route": split("rpc", v2=1)}]))
    clients.wait_for("v1")
    clients.wait_for("DATA_LOSS", user="eve")
    with clients.without_failures("v1", "v2"):
        node.remove_rule("rpc")
        clients.wait_for("v1", "v2", user="ann")


def test_grpc_clients_carry_traffic() -> None:
    # The clients use the first node of their bootstrap file.
    with (nodes(3, {}) as (first, second, third), NacosSdk(second) as sdk,
          grpc_backend("v1") as one, grpc_backend("v2") as two,
          GrpcClients(first, "rpc.default-group.public:8080") as clients):
        sdk.register("rpc", one, {"version": "v1"}, weight=0.5)
        register_in_consul(third, "rpc", "v2", two)
        second.call("PUT", "/nacos/v3/admin/ns/service", serviceName="rpc",
                    metadata=json.dumps({"lb_policy": "least_request"}))
        clients.wait_for("v1", "v2")
        follow_routes(second, clients)

        with clients.without_failures("v1", "v2", "v3", "v4"):
            with contextlib.ExitStack() as stopping:
                three = stopping.enter_context(grpc_backend("v3"))
                sdk.register("rpc", 1, {"gRPC_port": str(three)})
                register_in_consul(third, "rpc", "v4", stopping.enter_context(grpc_backend("v4")))
                clients.wait_for("v1", "v2", "v3", "v4")
                sdk.deregister("rpc", 1)
                deregister_in_consul(third, "v4")
                clients.wait_for("v1", "v2")
            clients.wait_for("v1", "v2")
        assert_accepted_all(first, clients)

        with clients.without_failures("v1", "v2"):
            first.server.kill9()
            clients.wait_for("v1", "v2")
            # Clients that have all their resources do not use another node. They wait for this one.
            first.server.start()
            assert_accepted_all(first, clients)
            clients.wait_for("v1", "v2")
            sdk.deregister("rpc", one)
            clients.wait_for("v2")
        assert_accepted_all(first, clients)
