"""A member's address is taken by a node of another cluster, which knows the same
addresses as its own members."""

import time

from system.cluster.client import HttpClient
from harness.support.cluster import READY_S, Cluster
from system.cluster.history import OK, History
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until

WAIT_S = 20
KEY_OURS, KEY_THEIRS = "strangers/ours", "strangers/theirs"


def other_cluster(stage):
    """Nodes of another cluster at the same addresses, with data of their own."""
    strangers = [Server(host=node.host, port=node.port, binary=node.binary, ready_s=READY_S,
                        name=f"cluster-{stage.name}-stranger-{node.name}")
                 for node in stage.nodes]
    for each, node in zip(strangers, stage.nodes):
        each.name = f"stranger-{node.name}"
    return Cluster(strangers)


def written(node, key):
    """Not in the history: it is another store."""
    with HttpClient(node, History().recorder("stranger")) as client:
        done = client.publish(key, "theirs")
        assert done and done[0] == OK, f"the other cluster answers {done} to a write"


def shown(stage, node, key):
    with stage.client(node, "strangers") as client:
        return client.get(key)


def state_of(stage, asked, member):
    """As a node shows it, which shows nobody who is not a member."""
    told = fetch("GET", asked.url("/v1/core/cluster/nodes"), timeout_s=10).ok().json["data"]
    addresses = {each["address"]: each["state"] for each in told}
    assert set(addresses) == {node.address for node in stage.nodes}, (
        f"{asked.name} shows {sorted(addresses)}")
    return addresses[member.address]


def wait_for_memory(nodes):
    """Until each remembers on disk what its cluster is: before, it refuses nobody."""
    wait_until(lambda: all((node.data / "CLUSTER").exists() for node in nodes), WAIT_S,
               "nodes remember their cluster")


def found_another_cluster(node, since):
    return "different clusters" in node.log_text()[since:]


def take_address(stage):
    """The stranger comes while the member whose address it has is away."""
    *members, absent = stage.nodes
    stage.load.hold()
    stage.wait_for_writes_at(members[0])
    client = stage.client(members[0], "strangers")
    assert client.publish(KEY_OURS, "ours")[0] == OK
    client.close()
    wait_for_memory(stage.nodes)
    stage.cluster.kill9(stage.nodes)
    with other_cluster(stage) as other:
        strangers = other.nodes
        written(strangers[-1], KEY_THEIRS)
        wait_for_memory(strangers)
        other.kill9()
        intruder = strangers[-1]
        for number in stage.rounds(1):
            play_beside(stage, members, absent, intruder, is_first=number == 0)


def play_beside(stage, members, absent, intruder, is_first):
    if not is_first:
        stage.cluster.kill9(stage.nodes)
    seen = {node: len(node.log_text()) for node in [*members, intruder]}
    since = time.monotonic_ns()
    intruder.start(wait=False)
    stage.cluster.start(members)
    stage.load.go_on()
    stage.wait_for_progress(since, "a stranger took a member's address")
    wait_until(lambda: all(found_another_cluster(each, seen[each]) for each in seen), WAIT_S,
               "members and stranger find that they are of different clusters")
    stage.play_until(since, 8)
    for node in members:
        assert state_of(stage, node, absent) != "UP", f"{node.name} takes the stranger for a member"
        assert shown(stage, node, KEY_OURS) == (OK, "ours"), f"{node.name} lost its own"
        assert shown(stage, node, KEY_THEIRS) == (OK, None), f"{node.name} has foreign data"
        log = node.log_text()[seen[node]:]
        assert f"member {absent.address} is connected" not in log, (
            f"{node.name} connected with the stranger")
    assert intruder.running(), "the stranger ended"
    assert not intruder.ready(), "the stranger serves with members of another cluster"
    refusals = sum(each.log_text()[seen[each]:].count("different clusters") for each in seen)
    stage.figures["refusals"] = stage.figures.get("refusals", 0) + refusals
    intruder.kill9()
    stage.cluster.start([absent])
    stage.wait_for_writes_at(absent)
    assert shown(stage, absent, KEY_OURS) == (OK, "ours"), f"{absent.name} lost its own"
    assert shown(stage, absent, KEY_THEIRS) == (OK, None), f"{absent.name} has foreign data"
