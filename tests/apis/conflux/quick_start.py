"""Finds the leader of a cluster."""


from apis.conflux.shared import ok
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.server import wait_until


def leader_among(some: list[Node]) -> Node:
    """Waits for one: leadership moves while a cluster balances itself after a restart."""
    def leads(node: Node) -> bool:
        status = ok(node.ask("GET", "/_cluster/status"))
        return bool(status["leader_id"] == status["node_id"])

    return wait_until(lambda: list(filter(leads, some)), MAX_WAIT_S, "one leads")[0]
