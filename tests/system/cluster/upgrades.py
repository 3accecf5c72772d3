"""A cluster of the last release that becomes one of today's, node by node."""

import time
from contextlib import closing

from harness.support.http_client import Response, fetch
from harness.support.server import Server, wait_until
from system.cluster.history import OK
from system.cluster.moving import Crowd
from system.cluster.stage import Stage
from system.upgrade.fixtures import TODAY

# Of the node that is stopped: its clients go first.
STOP_S = 30


def stop(stage: Stage, crowd: Crowd, node: Server) -> None:
    """As an operator does it; nobody may miss an instance meanwhile."""
    others = stage.others(node)
    assert node.process
    node.process.terminate()
    crowd.look_until(lambda: not crowd.count_at(node) and crowd.settled(),
                     f"the clients of {node.name} are elsewhere", others)
    code = node.stop(STOP_S)
    assert code == 0, f"{node.name} ended with {code}"


def lose_a_leader(stage: Stage, node: Server) -> None:
    """What old and new nodes agree on survives one of them."""
    since = time.monotonic_ns()
    stage.cluster.kill9([node])
    stage.wait_for_progress(since, f"kill -9 of {node.name} in a cluster of two versions")
    stage.cluster.start([node])


def expect_filled(stage: Stage, keys: list[str]) -> None:
    """Every node serves what was written before the first node was upgraded."""
    for node in stage.nodes:
        client = stage.client(node, "old")
        for key in keys:
            done = client.get(key)
            assert done == (OK, f"{key} of old"), f"{node.name} tells {done} of {key}"
        client.close()


def make_administrator(node: Server) -> Response:
    form = {"password": "Upgraded-1"}
    return fetch("POST", node.url("/v3/auth/user/admin"), form=form, timeout_s=10)


def expect_accounts(stage: Stage) -> None:
    wait_until(lambda: make_administrator(stage.nodes[0]).status == 200, STOP_S,
               "an administrator once all nodes are new")
    form = {"username": "nacos", "password": "Upgraded-1"}
    for url in (node.url("/v3/auth/user/login") for node in stage.nodes):
        wait_until(lambda url=url: fetch("POST", url, form=form, timeout_s=10).status == 200,
                   STOP_S, f"a login at {url}")


def upgrade_in_turn(stage: Stage) -> None:
    keys = [f"old-{number}/d" for number in range(60)]
    writer = stage.client(stage.nodes[0], "writer")
    for key in keys:
        assert writer.publish(key, f"{key} of old") == (OK, None), f"{key} was not taken"
    writer.close()
    with closing(Crowd(stage.nodes, stage.nodes[0])) as crowd:
        for number, node in enumerate(stage.nodes):
            since = time.monotonic_ns()
            stop(stage, crowd, node)
            node.binary = str(TODAY)
            stage.cluster.start([node])
            stage.wait_for_progress(since, f"{node.name} was upgraded")
            stage.wait_for_writes_at(node)
            crowd.look_until(crowd.settled, "all clients are registered")
            if number < len(stage.nodes) - 1:
                lose_a_leader(stage, stage.nodes[number + 1])
                crowd.look_until(crowd.settled, "clients of a node that died are back")
            expect_filled(stage, keys)
        expect_accounts(stage)
