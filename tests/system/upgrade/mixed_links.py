"""A link between today's server and a released one, whose datacenter is then upgraded."""

import contextlib
from pathlib import Path

from harness.support.consul_api import MAX_WAIT_S, ConsulPorts
from harness.support.server import Server, free_port
from system.datacenters.world import Node, becomes


def start(stack: contextlib.ExitStack, name: str, binary: Path | None, consul: ConsulPorts) -> Node:
    server = stack.enter_context(contextlib.closing(Server(
        name=f"linked-{name}", binary=binary, ready_s=MAX_WAIT_S,
        settings={"federation.enabled": "true", "federation.port": free_port(),
                  "muster.datacenter": name, "storage.partitions": 2, **consul.settings})))
    return Node(server.start(), 0)


def exchange(nodes: dict[str, Node], content: str) -> None:
    """Each node writes the namespace with its key."""
    for space, node in nodes.items():
        node.write(space, "a", content)
    for node in nodes.values():
        for space in nodes:
            becomes(lambda node=node, space=space: node.configs(space), {"a": content})
        becomes(lambda node=node: node.status()["warnings"], [])


def forward(consul: dict[str, ConsulPorts], sender: str, receiver: str) -> None:
    path = f"/v1/kv/{sender}?dc={receiver}"
    becomes(lambda: consul[sender].api.call("PUT", path, "value").status, 200)
    for ports in consul.values():
        assert ports.api.ok("GET", f"{path}&raw").text == "value"


def upgrade_one_datacenter(released: Path) -> None:
    api = "/muster/v1/federation"
    with contextlib.ExitStack() as stack:
        consul = {name: stack.enter_context(contextlib.closing(ConsulPorts()))
                  for name in ("old", "new")}
        old = start(stack, "old", released, consul["old"])
        new = start(stack, "new", None, consul["new"])
        new.call("POST", f"{api}/links", link=old.call("POST", f"{api}/token")["token"])
        old.call("POST", f"{api}/exports", configs="one")
        new.call("POST", f"{api}/exports", configs="two")
        exchange({"one": old, "two": new}, "first")
        for node in (old, new):
            node.call("POST", f"{api}/exports", requests="true")
        forward(consul, "old", "new")
        forward(consul, "new", "old")
        new.call("POST", f"{api}/promote", namespace="one")
        old.call("POST", f"{api}/promote", namespace="two")
        exchange({"one": new, "two": old}, "after the moves")

        # The first write after the upgrade replaces a version that the released server stored.
        new.server.stop()
        old.server.binary = new.server.binary
        old.server.restart()
        old.write("two", "a", "while the link is down")
        new.server.start()
        exchange({"one": new, "two": old}, "after the upgrade")
