"""The locks of SDK 3.3 on the wire: reentrancy, queues, notifications and lost connections."""

import contextlib
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from apis.nacos.test_core import CORE, LOCK, LONG_MS, WAIT_S, Json, data, leads
from harness.support.assertions import becomes
from harness.support.cluster import Cluster
from harness.support.grpc_connection import END_STREAM
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer

CLIENT_ID = "00000000-0000-4000-8000-000000000000"


class Owner(PushedConnection):
    """One thread of an SDK, with a connection of its own."""

    def __init__(self, node: Server, name: str, key: str) -> None:
        super().__init__(node.host, node.sdk_port, WAIT_S, "lock")
        self.lock = {"key": key, "lockType": "REENTRANT", "owner": f"{CLIENT_ID}:{name}",
                     "expiredTime": LONG_MS}

    def send(self, operation: str, **fields: object) -> Json:
        return self.call("LockOperationRequest", {"lockOperationEnum": operation,
                                                  "lockInstance": self.lock | fields})[1]

    def abandon(self, operation: str) -> int:
        """Sends a request without waiting, as an interrupted thread does. Returns its stream."""
        self._stream += 2
        body = {"lockOperationEnum": operation, "lockInstance": self.lock}
        self._send(self._stream, "/Request/request", END_STREAM,
                   self._payload("LockOperationRequest", body))
        return self._stream

    def wait_for_response(self, stream: int) -> None:
        self._answer(stream)

    def holds_after(self, operation: str, **fields: object) -> int | None:
        """Returns None if the operation did not succeed."""
        response = self.send(operation, **fields)
        assert response["resultCode"] == 200, response
        assert response["result"] == response["lockResult"]["success"]
        return response["lockResult"]["reentrantCount"] if response["result"] else None

    def join(self, wait_ms: int = LONG_MS) -> int:
        return self.send("ACQUIRE", waitTime=wait_ms)["lockResult"]["waitPosition"]

    def notification(self) -> str:
        while True:
            self.wait(WAIT_S)
            kind, body = self.pushes.pop(0)
            if kind == "LockNotificationRequest":
                assert [body[name] for name in ("lockKey", "lockType", "owner")] == [
                    self.lock[name] for name in ("key", "lockType", "owner")]
                return body["notificationType"]

    def acquire_when_notified(self) -> None:
        assert self.notification() == "AVAILABLE"
        assert self.holds_after("ACQUIRE", waiterRetry=True) == 1


Connect = Callable[..., Owner]


@pytest.fixture(scope="module")
def node() -> Iterator[Server]:
    with CheckedServer() as server:
        yield server


@pytest.fixture
def connect(node: Server, stack: contextlib.ExitStack, request: pytest.FixtureRequest) -> Connect:
    return lambda name, at=node: stack.enter_context(
        contextlib.closing(Owner(at, name, request.node.name)))


def test_only_the_owner_reenters_renews_and_releases(connect: Connect) -> None:
    a, b = map(connect, "ab")
    operations = ("ACQUIRE", "RENEW", "RELEASE")
    assert a.holds_after("ACQUIRE") == 1
    assert [b.holds_after(each) for each in operations] == [None] * 3
    assert [a.holds_after(each) for each in (*operations, "RELEASE", "RENEW")] == [2, 2, 1, 0, None]
    assert b.holds_after("ACQUIRE") == 1


def test_each_type_is_a_separate_lock(connect: Connect) -> None:
    a, b = map(connect, "ab")
    assert a.holds_after("ACQUIRE") == 1
    assert [b.holds_after("ACQUIRE", lockType="NON_REENTRANT") for _ in range(2)] == [1, None]
    for owner, operation, expected in ((b, "ACQUIRE", True), (b, "RENEW", True),
                                       (a, "RENEW", False), (a, "CANCEL_WAIT", True),
                                       (a, "ACQUIRE", False), (a, "RELEASE", True)):
        assert owner.send(operation, lockType="NACOS_LOCK")["result"] is expected, operation


def test_waiting_does_not_make_a_lock_reentrant(connect: Connect) -> None:
    a = connect("a")
    a.lock["lockType"] = "NON_REENTRANT"
    assert [a.join() for _ in range(3)] == [-1, 0, 0]


def test_waiters_are_served_in_order(connect: Connect) -> None:
    a, b, c, d = map(connect, "abcd")
    assert [each.join() for each in (a, b, c, d, b)] == [-1, 0, 1, 2, 0]
    assert c.holds_after("CANCEL_WAIT") == 0
    a.holds_after("RELEASE")
    assert a.holds_after("ACQUIRE", waiterRetry=True) is None
    assert d.join() == 1
    b.acquire_when_notified()
    b.holds_after("RELEASE")
    d.acquire_when_notified()


def test_a_wait_and_a_lock_expire(connect: Connect) -> None:
    a, b, c = map(connect, "abc")
    assert (a.join(), b.join(100)) == (-1, 0)
    assert b.notification() == "TIMEOUT"
    assert c.join() == 0
    a.holds_after("RENEW", expiredTime=1)
    c.acquire_when_notified()


def test_a_waiter_that_ignores_repeated_notifications_is_skipped(connect: Connect) -> None:
    a, b, c = map(connect, "abc")
    assert [each.join() for each in (a, b, c)] == [-1, 0, 1]
    a.holds_after("RELEASE")
    assert [b.notification() for _ in range(2)] == ["AVAILABLE"] * 2
    c.acquire_when_notified()


def test_a_closed_connection_loses_its_locks_and_places(connect: Connect) -> None:
    a, b, c = map(connect, "abc")
    assert [each.join() for each in (a, a, b, c)] == [-1, -1, 0, 1]
    b.close()
    wait_until(lambda: c.join() == 0, WAIT_S, "the place is free")
    a.close()
    c.acquire_when_notified()


def test_a_client_that_was_asked_to_move_keeps_its_locks(node: Server, connect: Connect) -> None:
    a, b = map(connect, "ab")
    assert a.holds_after("ACQUIRE", key="kept") == 1
    assert (b.join(), a.join()) == (-1, 0)
    connection = a.call("ServerCheckRequest", {})[1]["connectionId"]
    data(node, "POST", f"{CORE}/loader/reloadClient", connectionId=connection)
    a.close()
    c = connect("c")
    wait_until(lambda: c.join() == 0, WAIT_S, "the node has cleaned up")
    assert c.holds_after("ACQUIRE", key="kept") is None
    assert connect("a").holds_after("RENEW", key="kept") == 1


def test_an_operator_sees_and_releases_a_lock(node: Server, connect: Connect) -> None:
    a, b = map(connect, "ab")
    assert [each.join() for each in (a, a, b)] == [-1, -1, 0]
    name: Json = {"key": a.lock["key"], "sdkLockType": "REENTRANT"}
    [row] = [each for each in data(node, "GET", f"{CORE}/lock/list") if each["key"] == name["key"]]
    assert row == data(node, "GET", LOCK, **name)
    assert (row["owner"], row["sdkLockType"], row["reentrantCount"]) == (
        a.lock["owner"], "REENTRANT", 2)
    for method in ("POST", "PUT"):
        assert "read or released" in data(node, method, LOCK, 400, owner="a", **name)
    assert "sdkLockType" in data(node, "GET", LOCK, 400, key="a", sdkLockType="fair")
    assert data(node, "DELETE", LOCK, fenceToken=row["fenceToken"], **name) is True
    b.acquire_when_notified()


def test_invalid_requests_change_nothing(connect: Connect) -> None:
    a = connect("a")
    for fields in ({"owner": "o" * 1025}, {"waitTime": "soon"}, {"expiredTime": None}):
        assert a.send("ACQUIRE", **fields)["resultCode"] == 500
    assert a.send("DISCONNECT")["resultCode"] == 500
    assert a.holds_after("ACQUIRE") == 1
    assert connect("b").join(2**63 - 1) == 0


def test_a_stopping_node_keeps_the_locks(connect: Connect) -> None:
    with CheckedServer() as server:
        assert [connect(name, server).join() for name in "ab"] == [-1, 0]
        assert server.stop(WAIT_S) == 0
        server.start()
        assert connect("a", server).holds_after("RENEW") == 1


def test_the_queue_survives_the_leader(cluster: Cluster, connect: Connect) -> None:
    cluster.wait_all_up()
    wait_until(lambda: any(map(leads, cluster.nodes)), WAIT_S, "a node leads")
    first, second, leader = sorted(cluster.nodes, key=leads)
    a, lost, b, c = map(connect, ("a", "lost", "b", "c"), (first, leader, second, first),
                        strict=True)
    assert [each.join() for each in (a, lost, b, c)] == [-1, 0, 1, 2]
    leader.kill9()
    assert a.holds_after("RENEW") == 1
    assert a.holds_after("RELEASE") == 0
    # The lost waiter expires, while the others are renewed.
    b.acquire_when_notified()
    assert a.join() == 1
    b.holds_after("RELEASE")
    c.acquire_when_notified()


def test_a_failed_release_does_not_leave_a_hold_behind(cluster: Cluster, connect: Connect) -> None:
    cluster.wait_all_up()
    survivor, *others = cluster.nodes
    a, renewer = connect("a", survivor), connect("r", survivor)
    assert [a.holds_after("ACQUIRE") for _ in range(2)] == [1, 2]
    assert renewer.holds_after("ACQUIRE", key="renewed") == 1
    cluster.kill9(others)
    assert a.send("RELEASE")["resultCode"] == 500
    cluster.start(others)
    wait_until(lambda: renewer.send("RENEW", key="renewed").get("result"), WAIT_S, "a node leads")
    # The SDK counts from 0 again, and renews only if it gets 1.
    assert [a.holds_after(each) for each in ("ACQUIRE", "RELEASE")] == [1, 0]


def test_a_request_that_is_repeated_before_its_response_counts_once(cluster: Cluster,
                                                                    connect: Connect) -> None:
    cluster.wait_all_up()
    at, *others = cluster.nodes
    a = connect("a", at)

    def stored() -> tuple[int, int]:
        row = data(at, "GET", LOCK, key=a.lock["key"], sdkLockType="REENTRANT")
        return row["reentrantCount"], row["renewalCount"]

    # Every acquisition but the first also counts as a renewal.
    for expected in ((1, 1), (2, 3)):
        with others[0].paused(), others[1].paused():
            a.abandon("ACQUIRE")
            repeated = a.abandon("ACQUIRE")
            a.call("HealthCheckRequest", {})
        # The next request would otherwise count as one more repetition.
        a.wait_for_response(repeated)
        becomes(stored, expected)


def test_requests_succeed_when_a_follower_resumes(cluster: Cluster, connect: Connect) -> None:
    cluster.wait_all_up()
    wait_until(lambda: any(map(leads, cluster.nodes)), WAIT_S, "a node leads")
    follower, _, leader = sorted(cluster.nodes, key=leads)
    a, b = connect("a", follower), connect("b", follower)
    assert (a.holds_after("ACQUIRE"), b.holds_after("ACQUIRE", key="other")) == (1, 1)
    with ThreadPoolExecutor() as pool, follower.paused():
        calls = [pool.submit(a.holds_after, "ACQUIRE"),
                 pool.submit(b.holds_after, "RELEASE", key="other")]
        # The leader then receives the requests before it can respond.
        leader.wait_for_log(f"lost connection to member {follower.address}")
    assert [each.result() for each in calls] == [2, 0]
