"""Finds the leader of a cluster."""


from apis.conflux.shared import ok
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.server import wait_until


def leader_among(some: list[Node]) -> Node:
    """Waits for one: leadership moves while a cluster balances itself after a restart."""
    found: list[Node] = []

    def one_leads() -> bool:
        for node in some:
            status = ok(node.ask("GET", "/_cluster/status"))
            if status["leader_id"] == status["node_id"]:
                found.append(node)
        return bool(found)

    wait_until(one_leads, MAX_WAIT_S, "one leads")
    return found[0]
