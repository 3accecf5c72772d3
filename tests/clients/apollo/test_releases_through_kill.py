"""Releases go on while the leader of Apollo's partition is killed, and while it returns."""

import concurrent.futures
import json
import threading
import urllib.parse
from collections.abc import Callable

import pytest

from apis.apollo.shared import USER, Portal, path_of
from clients.apollo.readers import Readers, await_change
from clients.support.account_kill import find_leader
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.http_client import Response
from harness.support.server import wait_until

AROUND_THE_KILL = 10
RELEASES_MAX = 500
# Java's client picks a random node, and pauses twice as long each time it picks the dead one.
BACK_S = 300


def insist(ask: Callable[[], Response]) -> Response:
    """Again while there is no leader, or the outcome is open."""
    answers = []

    def is_decided() -> bool:
        answers.append(ask())
        return answers[-1].status not in (503, 504)

    wait_until(is_decided, MAX_WAIT_S, lambda: f"another answer than {answers[-1]}", pause_s=0.1)
    assert answers[-1].status == 200, answers[-1]
    return answers[-1]


class LeaderKill:
    """Counts in PRO, where questions need no signature."""

    def __init__(self, readers: Readers) -> None:
        self._readers = readers
        self._namespace = path_of(readers.app, env="PRO")
        self._acknowledged: dict[int, str] = {}  # the count by the id of its release
        self._notified = -1

    def _poll(self, node: Node, known: int) -> tuple[int, str]:
        """The next id, and the count that is read with its messages, as Java's client does."""
        app, asked = self._readers.app, {"namespaceName": "application", "notificationId": known}
        query = urllib.parse.urlencode(
            {"appId": app, "cluster": "default", "notifications": json.dumps([asked])})
        (change,) = insist(lambda: node.ask("GET", f"/envs/PRO/notifications/v2?{query}")).json
        messages = urllib.parse.urlencode({"messages": json.dumps(change["messages"])})
        read = insist(lambda: node.ask(
            "GET", f"/envs/PRO/configs/{app}/default/application?{messages}"))
        return change["notificationId"], read.json["configurations"].get("count", "")

    def _count_on(self, writer: Node, reader: Node) -> None:
        portal, count = Portal(writer), str(len(self._acknowledged) + 1)
        insist(lambda: portal.ask("PUT", f"{self._namespace}/items/count?createIfNotExists=true", {
            "key": "count", "value": count, "dataChangeCreatedBy": USER,
            "dataChangeLastModifiedBy": USER}))
        release = insist(lambda: portal.ask("POST", f"{self._namespace}/releases", {
            "releaseTitle": count, "releasedBy": USER})).json
        assert release["id"] > max(self._acknowledged, default=0), release
        self._acknowledged[release["id"]] = count
        # A release whose outcome was open may have been made twice.
        seen = ""
        while seen != count:
            notified, seen = self._poll(reader, self._notified)
            assert notified > self._notified, f"id {notified} follows {self._notified}"
            assert int(seen or 0) >= int(count) - 1, f"{seen} is read after {count} was released"
            self._notified = notified

    def _await_clients(self, portal: Portal, colour: str, gone: Node | None = None) -> None:
        readers = self._readers
        for env in ("DEV", "PRO"):
            portal.release(path_of(readers.app, env=env), {"colour": colour})
        for client in readers.dev + readers.pro:
            if not (client is readers.node and gone is readers.node_host):
                await_change(client, "application:colour", colour, BACK_S)
        wait_until(lambda: readers.spring.call("fields")["colour"] == colour, MAX_WAIT_S,
                   f"Spring's field is {colour}")

    def ids_grow_through_the_kill(self) -> None:
        nodes = self._readers.nodes
        leader = find_leader([node.server for node in nodes])
        *self._others, self._victim = sorted(nodes, key=lambda node: node.server is leader)
        under_way, killed = threading.Event(), threading.Event()

        def count() -> None:
            since_the_kill = 0
            for turn in range(RELEASES_MAX):
                self._count_on(self._others[turn % 2], self._others[1 - turn % 2])
                since_the_kill += killed.is_set()
                if since_the_kill == AROUND_THE_KILL:
                    return
                if turn == AROUND_THE_KILL:
                    under_way.set()
            raise AssertionError("the kill came too late")

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            counting = pool.submit(count)
            counting.add_done_callback(lambda _: under_way.set())
            under_way.wait()
            leader.kill9()
            killed.set()
            counting.result()

    def values_keep_coming(self) -> None:
        self._await_clients(Portal(self._others[0]), "without one", self._victim)

    def no_release_is_lost(self) -> None:
        self._victim.server.start()
        self._count_on(self._others[0], self._victim)
        for node in self._readers.nodes:
            for release, count in self._acknowledged.items():
                kept = Portal(node).do("GET", f"/envs/PRO/releases/{release}")
                assert kept["configurations"]["count"] == count, kept
            assert self._poll(node, -1)[0] >= self._notified, node.url
        self._await_clients(Portal(self._victim), "with all")


@pytest.mark.process("Apollo cluster")
@pytest.mark.parametrize("nodes", [3], ids=["three-nodes"], indirect=True)
def test_leader_kill(readers: Readers) -> None:
    kill = LeaderKill(readers)
    kill.ids_grow_through_the_kill()
    kill.values_keep_coming()
    kill.no_release_is_lost()
