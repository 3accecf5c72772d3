"""The errors of forwarded requests name their real cause."""

from http.client import HTTPConnection

import pytest

from harness.support.consul_waiting import after
from harness.support.server import Server
from system.datacenters.world import World, becomes, datacenters

TARGET = "/v1/kv/absent?dc=dc2"


def hold_query(world: World) -> tuple[HTTPConnection, Server]:
    """Returns a blocking query at dc1, and the node of dc2 at which it waits."""
    def holders() -> list[Server]:
        return [node.server for node in world.sites["dc2"]
                if node.server.running() and node.metric("muster_http_requests_held")]

    origin = world["dc1"].consul
    becomes(lambda: origin.call("GET", TARGET).status, 404)
    held = origin.send("GET", after(TARGET, origin.call("GET", TARGET).index))
    becomes(lambda: len(holders()), 1)
    return held, holders()[0]


@pytest.mark.usefixtures("network_namespaces")
def test_errors_of_forwarded_requests() -> None:
    with datacenters({"dc1": 1, "dc2": 3}) as world:
        origin, remote = world["dc1"], world.clusters["dc2"]
        world.link_all()
        for name in world.sites:
            world[name].federation("export", "--requests")

        held, _ = hold_query(world)
        origin.server.restart()
        assert b"this node is stopping" in held.getresponse().read()

        # The other side holds the abandoned query until the key changes.
        for method in ("PUT", "DELETE"):
            world["dc2"].consul.ok(method, TARGET)
        becomes(lambda: sum(node.metric("muster_http_requests_held")
                            for node in world.sites["dc2"]), 0)
        held, holder = hold_query(world)
        holder.kill9()
        assert b"may have been executed" in held.getresponse().read()

        # The link starts with the node of its last response, so it tries the dead ones last.
        held, holder = hold_query(world)
        held.close()
        remote.kill9([node for node in remote.nodes if node.running() and node is not holder])
        becomes(lambda: "dc2 refuses" in origin.consul.call("GET", TARGET).text, True)
        remote.start(remote.dead())
