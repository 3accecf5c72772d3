"""Large configs on nodes without a replica: how often they cross the network, and that they
displace no Raft message."""

import http.client
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from harness.support.server import Server, wait_until
from system.cluster.members import are_spread
from system.cluster.stage import RETURN_S_MAX, Stage
from system.monitoring.asking import value_in

SIZE = 512 << 10
READERS = 200
# Together these exceed what may be unread on the link to one member.
DIFFERENT = 160
PATH = "/nacos/v1/cs/configs"


def connect(node: Server) -> http.client.HTTPConnection:
    return http.client.HTTPConnection(node.host, node.port, timeout=RETURN_S_MAX)


def request(node: Server, method: str, path: str, body: str | None = None) -> tuple[int, str]:
    connection = connect(node)
    try:
        connection.request(method, path, body,
                           {"Content-Type": "application/x-www-form-urlencoded"})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def counter(node: Server, name: str) -> float:
    value = value_in(request(node, "GET", "/metrics")[1], name)
    assert value is not None, f"{node.name} has no metric {name}"
    return value


def names(data_id: str) -> str:
    return urllib.parse.urlencode({"dataId": data_id, "group": "large"})


def content_of(data_id: str) -> str:
    return data_id.ljust(SIZE, "x")


def publish(node: Server, data_id: str) -> None:
    """A full queue may refuse the write, and the client then repeats it."""
    body = f"{names(data_id)}&content={content_of(data_id)}"
    wait_until(lambda: request(node, "POST", PATH, body) == (200, "true"), 3 * RETURN_S_MAX,
               f"{node.name} takes {data_id}", 0.2)


def wait_for_content(node: Server, data_id: str) -> None:
    wait_until(lambda: request(node, "GET", f"{PATH}?{names(data_id)}")
               == (200, content_of(data_id)), 3 * RETURN_S_MAX,
               f"{node.name} returns {data_id}", 0.2)


def read_together(node: Server, data_id: str) -> list[tuple[int, str]]:
    connections = [connect(node) for _ in range(READERS)]
    for each in connections:
        each.request("GET", f"{PATH}?{names(data_id)}")
    out = []
    for each in connections:
        response = each.getresponse()
        text = response.read().decode()
        out.append((response.status, "right" if text == content_of(data_id) else text[:200]))
        each.close()
    return out


def copies_for_one_burst(node: Server, data_id: str) -> float:
    """The node acknowledges the write, so it must return it, but has not cached it yet."""
    publish(node, data_id)
    before = counter(node, "muster_peer_bytes_received_total")
    results = set(read_together(node, data_id))
    assert results == {(200, "right")}, results
    return (counter(node, "muster_peer_bytes_received_total") - before) / SIZE


def large_configs(stage: Stage) -> None:
    # Every founder begins with all replicas, and gives up some in its first seconds.
    stage.cluster.wait_for_members(stage.nodes[0], "each config partition has three replicas",
                                   lambda members: are_spread(members, len(stage.nodes)))
    copies = [copies_for_one_burst(node, f"burst-{node.name}") for node in stage.nodes]
    assert max(copies) < 2.5, f"copies that each node received: {copies}"
    without_replica = stage.nodes[copies.index(max(copies))]
    assert max(copies) >= 1, "every node has a replica, so the cache was not used"

    ids = [f"flood-{number}" for number in range(DIFFERENT)]
    with ThreadPoolExecutor(DIFFERENT) as pool:
        list(pool.map(lambda each: publish(without_replica, each), ids))
        list(pool.map(lambda each: wait_for_content(without_replica, each), ids))
    dropped = [counter(node, "muster_peer_messages_dropped_total") for node in stage.nodes]
    assert not any(dropped), f"batches that lost Raft messages: {dropped}"
    stage.figures |= {"copies": round(max(copies), 1), "refused_calls": round(sum(
        counter(node, "muster_peer_calls_refused_total") for node in stage.nodes))}
