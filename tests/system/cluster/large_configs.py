"""Large configs on nodes without a replica: how often they cross the network, and that they
displace no Raft message."""

from http.client import HTTPConnection

from harness.support.assertions import in_parallel
from harness.support.http_client import fetch, metric, receive
from harness.support.server import Server, wait_until
from system.cluster.members import are_spread
from system.cluster.stage import RETURN_S_MAX, Stage

SIZE = 512 << 10
READERS = 200
# Together these exceed what may be unread on the link to one member.
DIFFERENT = 160
PATH = "/v1/cs/configs?group=large&dataId="


def content_of(data_id: str) -> str:
    return data_id.ljust(SIZE, "x")


def wait_for_response(node: Server, method: str, data_id: str, expected: str, **form: str) -> None:
    """A full queue may refuse a request, and the client then repeats it."""
    def succeeds() -> bool:
        response = fetch(method, node.url(PATH + data_id), form=form, timeout_s=RETURN_S_MAX)
        return (response.status, response.text) == (200, expected)
    wait_until(succeeds, 3 * RETURN_S_MAX, f"{node.name} serves {method} of {data_id}", 0.2)


def publish(node: Server, data_id: str) -> None:
    wait_for_response(node, "POST", data_id, "true", content=content_of(data_id))


def wait_for_content(node: Server, data_id: str) -> None:
    wait_for_response(node, "GET", data_id, content_of(data_id))


def read_together(node: Server, data_id: str) -> list[tuple[int, str]]:
    connections = [HTTPConnection(node.address, timeout=RETURN_S_MAX) for _ in range(READERS)]
    for each in connections:
        each.request("GET", f"/nacos{PATH}{data_id}")
    return [(each.status, "right" if each.text == content_of(data_id) else each.text[:200])
            for each in map(receive, connections)]


def copies_for_one_burst(node: Server, data_id: str) -> float:
    """The node acknowledges the write, so it must return it, but has not cached it yet."""
    publish(node, data_id)
    before = metric(node, "muster_peer_bytes_received_total")
    results = set(read_together(node, data_id))
    assert results == {(200, "right")}, results
    return (metric(node, "muster_peer_bytes_received_total") - before) / SIZE


def large_configs(stage: Stage) -> None:
    # Every founder begins with all replicas, and gives up some in its first seconds.
    stage.cluster.wait_for_members(stage.nodes[0], "each config partition has three replicas",
                                   lambda members: are_spread(members, len(stage.nodes)))
    copies = [copies_for_one_burst(node, f"burst-{node.name}") for node in stage.nodes]
    assert max(copies) < 2.5, f"copies that each node received: {copies}"
    without_replica = stage.nodes[copies.index(max(copies))]
    assert max(copies) >= 1, "every node has a replica, so the cache was not used"

    ids = [f"flood-{number}" for number in range(DIFFERENT)]
    in_parallel(lambda each: publish(without_replica, each), ids, DIFFERENT)
    in_parallel(lambda each: wait_for_content(without_replica, each), ids, DIFFERENT)
    dropped = [metric(node, "muster_peer_messages_dropped_total") for node in stage.nodes]
    assert not any(dropped), f"batches that lost Raft messages: {dropped}"
    stage.figures |= {"copies": round(max(copies), 1), "refused_calls": round(sum(
        metric(node, "muster_peer_calls_refused_total") for node in stage.nodes))}
