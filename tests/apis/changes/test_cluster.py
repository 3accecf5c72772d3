"""Policies on several nodes, through failures and restores."""

import threading

import pytest

from apis.changes.support import PORT_SCHEMA, Namespace, rejected, warnings_of
from harness.support.assertions import becomes, in_background
from harness.support.cluster import Cluster
from harness.support.restoring import replace_by_backup
from harness.support.server import Server

GROUPS = [f"group-{number}" for number in range(8)]
pytestmark = pytest.mark.settings({"storage.partitions": 3})


def check_enforced(server: Server, name: str) -> None:
    space = Namespace(server, name)
    for group in GROUPS:
        rejected(space.publish("a.json", f'{{"port": "{server.port}"}}', group=group), "/port")
        space.publish("a.json", f'{{"port": {server.port}}}', group=group).ok()


def test_no_invalid_write_follows_the_acknowledgement(cluster: Cluster) -> None:
    first, *others = cluster.nodes
    name = Namespace(first).name
    is_set = threading.Event()
    attempts: list[bool] = []

    def write(server: Server, done: threading.Event) -> None:
        while not done.is_set():
            was_set, number = is_set.is_set(), len(attempts)
            response = Namespace(server, name).publish(
                f"{server.port}.json", f"{{{number}", group=GROUPS[number % len(GROUPS)])
            assert response.status in ((400,) if was_set else (200, 400)), response
            attempts.append(was_set)

    with in_background(*(lambda done, at=node: write(at, done) for node in cluster.nodes)):
        becomes(lambda: len(attempts) > 30, True)
        Namespace(others[0], name).policy.set({"*": PORT_SCHEMA})
        is_set.set()
        becomes(lambda: attempts.count(True) > 60, True)
    for node in cluster.nodes:
        check_enforced(node, name)

    cluster.kill9(others)
    assert Namespace(first, name).policy.call("GET").status != 404
    cluster.start(others)
    cluster.wait_all_up()
    check_enforced(others[1], name)
    Namespace(others[1], name).policy.remove()
    for group in GROUPS:
        Namespace(first, name).publish("a.json", "{", group=group).ok()
    becomes(lambda: warnings_of(first), [])


def test_policy_survives_a_restore(node: Server) -> None:
    space = Namespace(node)
    space.policy.set({"*": PORT_SCHEMA})
    replace_by_backup(node)
    node.start()
    check_enforced(node, space.name)
    space.policy.set()
    space.publish("a.json", "{}").ok()
