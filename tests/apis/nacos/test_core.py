"""Namespaces, operations on the cluster and locks: on one node, with accounts, and on three."""

import contextlib
import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from clients.support.accounts import Admin, User, log_in
from harness.support.assertions import becomes
from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch, metric
from harness.support.server import CLUSTER_OFFSET, Server, wait_until
from harness.support.stopping import CheckedServer
from system.cluster.network import Loopback

CORE, LOCK = "/v3/admin/core", "/v3/client/lock"
WAIT_S = 60
LONG_MS = 600_000
Json = Any


def call(node: Server, method: str, path: str, **parameters: object) -> tuple[int, str]:
    with contextlib.closing(Connection(node.address, 2 * WAIT_S)) as link:
        return link.call(method, f"/nacos{path}", **parameters)


def data(node: Server, method: str, path: str, status: int = 200, **parameters: object) -> Json:
    got, body = call(node, method, path, **parameters)
    assert got == status, f"{method} {path} {parameters}: {got} {body}"
    return json.loads(body).get("data")


def post_json(node: Server, path: str, **members: object) -> int:
    return fetch("POST", node.url(path), members).status


def by_sdk(node: Server, operation: str, key: str, ttl_ms: int = -1, token: str = "") -> Json:
    with contextlib.closing(GrpcConnection(node.host, node.sdk_port, WAIT_S, "lock")) as link:
        link.shown = {"accessToken": token}
        lock = {"key": key, "expiredTime": ttl_ms, "lockType": "NACOS_LOCK"}
        return link.call("LockOperationRequest",
                         {"lockInstance": lock, "lockOperationEnum": operation})[1]


def leads(node: Server) -> bool:
    return json.loads(call(node, "GET", "/v3/console/health")[1])["cluster"]["isLeader"]


@contextlib.contextmanager
def three_nodes() -> Iterator[Cluster]:
    with (contextlib.closing(Loopback(3)) as network,
          contextlib.closing(Cluster.on_network(network, "core")) as cluster):
        cluster.start()
        for node in cluster.nodes:
            wait_until(lambda at=node: len(data(at, "GET", f"{CORE}/cluster/node/list",
                                                state="UP")) == 3, WAIT_S, "all are up")
        yield cluster


def test_core_operations_on_one_node() -> None:
    with CheckedServer(settings={"nacos.defaultGroupQuota": 7}) as node:
        def highest_id() -> int:
            return data(node, "GET", "/v1/core/ops/idInfo")["partition-0"]["currentId"]
        wait_until(lambda: len(data(node, "GET", f"{CORE}/ops/ids")) == 17, WAIT_S, "ids")
        before = highest_id()
        assert data(node, "POST", "/v3/console/core/namespace", namespaceName="drawn")
        assert len(data(node, "GET", f"{CORE}/namespace/list")[1]["namespace"]) == 36
        wait_until(lambda: highest_id() > before, WAIT_S, "ids rise")
        assert data(node, "GET", f"{CORE}/state")["defaultGroupQuota"] == "7"
        assert data(node, "PUT", f"{CORE}/cluster/lookup", type="file") is True
        assert "restart" in data(node, "PUT", f"{CORE}/cluster/lookup", 400, type="address-server")
        assert "musterctl" in data(node, "PUT", f"{CORE}/cluster/node/list", 400)
        assert "alone" in data(node, "POST", f"{CORE}/ops/raft", 400, command="transferLeader")
        plugins = data(node, "GET", f"{CORE}/plugin/list", pluginType="auth")
        assert [each["pluginId"] for each in plugins if each["enabled"]] == ["auth:nacos"]
        ldap = {"pluginType": "auth", "pluginName": "ldap"}
        assert "core.auth.system.type" in data(node, "PUT", f"{CORE}/plugin/status", 400, **ldap)
        assert data(node, "GET", "/v3/console/plugin", 200, **ldap)["enabled"] is False
        assert data(node, "GET", "/v3/console/plugin/availability", 200, **ldap)[node.address]
        data(node, "GET", f"{CORE}/plugin/detail", 404, pluginType="auth", pluginName="other")
        data(node, "PUT", "/v1/core/ops/log", logName="core-raft", logLevel="DEBUG")
        data(node, "POST", LOCK, key="logged")
        node.wait_for_log("write requested on")


def test_locks_have_one_holder() -> None:
    with CheckedServer() as node:
        fence = data(node, "POST", LOCK, key="a", owner="ann", ttlMs=LONG_MS)["fenceToken"]
        assert "ann" in data(node, "POST", LOCK, 409, key="a", owner="ann", waitMs=150)
        assert by_sdk(node, "ACQUIRE", "a")["result"] is False
        data(node, "POST", LOCK, key="a", namespaceId="dev", ttlMs=LONG_MS)
        for method in ("PUT", "DELETE"):
            data(node, method, LOCK, 409, key="a", owner="bob")
            data(node, method, LOCK, 409, key="a", owner="ann", fenceToken=fence + 1)
            assert "owner or fence" in data(node, method, LOCK, 400, key="a")
        node.kill9()
        node.start()
        kept = data(node, "PUT", LOCK, key="a", owner="ann")
        assert (kept["fenceToken"], kept["ttlMs"], kept["renewalCount"]) == (fence, LONG_MS, 1)
        assert data(node, "DELETE", LOCK, key="a", fenceToken=fence) is True
        assert data(node, "GET", LOCK, key="a")["state"] == "free"
        assert by_sdk(node, "ACQUIRE", "a")["fenceToken"] > fence
        assert by_sdk(node, "ACQUIRE", "b", 10**12)["result"]
        for name, value in (("ttlMs", 0), ("ttlMs", "soon"), ("waitMs", 60_001), ("key", " "),
                            ("key", "k" * 1025), ("owner", "o" * 1025), ("namespaceId", "a:b")):
            assert name in data(node, "POST", LOCK, 400, **{"key": "c", name: value})
        listed = data(node, "GET", f"{CORE}/lock/list")
        assert [(each["key"], each["ttlMs"]) for each in listed] == [("a", 30_000),
                                                                     ("b", 1_800_000)]
        assert data(node, "GET", f"{CORE}/lock/list", after="a") == listed[1:]
        assert metric(node, 'nacos_monitor{module="lock",name="grpcLockSuccess"}') == 2
        wait_until(lambda: metric(node, "muster_locks") == 3, WAIT_S, "three are counted")
        late = data(node, "POST", LOCK, key="brief", ttlMs=500)["fenceToken"]
        assert data(node, "POST", LOCK, key="brief", waitMs=60_000)["fenceToken"] > late
        data(node, "DELETE", LOCK, 409, key="brief", fenceToken=late)


def denied_operations(node: Server) -> dict[str, str]:
    """Returns the operation of the first denial, by method or message type."""
    lines = (node.data / "audit/audit.log").read_text().split("\n")[:-1]
    return {each["request"].split()[0]: each["operation"]
            for each in map(json.loads, reversed(lines)) if each["outcome"] == "denied"}


def test_core_routes_check_permissions() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        user = admin.add(User("jobs"), ("dev:*:lock/job-*", "rw"), ("dev:*:lock/seen", "r"))
        token = str(log_in(node, user)["accessToken"])
        for method, space, key, status in (
                ("POST", "dev", "job-1", 200), ("POST", "", "job-1", 403),
                ("GET", "dev", "seen", 200), ("GET", "dev", "other", 403),
                *((each, "dev", "seen", 403) for each in ("POST", "PUT", "DELETE"))):
            data(node, method, LOCK, status, namespaceId=space, key=key, accessToken=token)
        allowed = f"{LOCK}?namespaceId=dev&key=job-2&accessToken={token}"
        assert post_json(node, allowed, key="other") == 403
        assert post_json(node, allowed, key="job-3", ttlMs=LONG_MS) == 200
        held = data(node, "GET", f"{CORE}/lock/list", namespaceId="dev", accessToken=admin.token())
        assert [each["key"] for each in held] == ["job-1", "job-3"]
        assert by_sdk(node, "RELEASE", "a", token=token)["errorCode"] == 403
        assert by_sdk(node, "ACQUIRE", "a", token=token)["errorCode"] == 403
        becomes(lambda: denied_operations(node),
                {"POST": "create", "GET": "read", "PUT": "update", "DELETE": "delete",
                 "LockOperationRequest": "delete"})
        admin.grant(user, ("grpc/lock", "w"))
        assert by_sdk(node, "ACQUIRE", "a", token=token)["result"]
        for method, path in (
                ("GET", f"{CORE}/lock/list"), ("GET", f"{CORE}/namespace/list"),
                ("POST", f"{CORE}/namespace"), ("DELETE", "/v3/console/core/namespace"),
                ("POST", "/v1/core/ops/raft"), ("PUT", "/v2/core/ops/log"),
                ("GET", f"{CORE}/ops/ids"), ("GET", "/v3/console/plugin/list")):
            data(node, method, path, 403, accessToken=token)
        for path in ("/v3/console/core/namespace/list", "/serverlist"):
            assert call(node, "GET", path)[0] == 403
            assert call(node, "GET", path, accessToken=token)[0] == 200
        for path in ("/actuator/health", "/v3/console/server/announcement", "/"):
            assert call(node, "GET", path)[0] == 200


class Contest:
    """Workers that take one lock in turns, and note its fence while they have it."""

    def __init__(self, nodes: list[Server]) -> None:
        self.fences: list[int] = []
        self.is_over = threading.Event()
        self._nodes = nodes
        self._inside = threading.Lock()

    def _ask(self, worker: int, method: str, **parameters: object) -> tuple[int, Json]:
        """Until some node gives a definite answer."""
        end = time.monotonic() + WAIT_S
        while time.monotonic() < end:
            with contextlib.suppress(OSError):
                status, body = call(self._nodes[worker % 3], method, LOCK, key="turn", **parameters)
                if status in (200, 409):
                    return status, json.loads(body)["data"]
            worker += 1
        raise AssertionError("no node answers")

    def work(self, worker: int) -> None:
        me = f"worker-{worker}"
        while not self.is_over.is_set():
            status, lock = self._ask(worker, "POST", owner=me, ttlMs=LONG_MS, waitMs=200)
            if status == 200:
                assert self._inside.acquire(blocking=False), "two hold the lock"
                self.fences.append(lock["fenceToken"])
                assert self._ask(worker + 1, "GET")[1] == lock, "another node shows another"
                self._inside.release()
            # Also after a refusal: the answer of a grant may have died with its node.
            self._ask(worker, "DELETE", owner=me)


def test_locks_outlive_the_leader() -> None:
    with three_nodes() as cluster, ThreadPoolExecutor(4) as pool:
        contest = Contest(cluster.nodes)
        workers = [pool.submit(contest.work, number) for number in range(4)]
        try:
            wait_until(lambda: len(contest.fences) > 50, WAIT_S, "turns are taken")
            wait_until(lambda: any(map(leads, cluster.nodes)), WAIT_S, "one leads")
            other, _, leader = sorted(cluster.nodes, key=leads)
            kept = by_sdk(leader, "ACQUIRE", "kept", LONG_MS)["fenceToken"]
            brief = data(leader, "POST", LOCK, key="brief", ttlMs=1000)["fenceToken"]
            leader.kill9()
            before = len(contest.fences)
            wait_until(lambda: len(contest.fences) > before + 50, WAIT_S, "turns go on")
        finally:
            contest.is_over.set()
            for each in workers:
                each.result()
        assert contest.fences == sorted(set(contest.fences))
        assert by_sdk(other, "ACQUIRE", "kept")["result"] is False
        assert data(other, "GET", LOCK, key="kept")["fenceToken"] == kept
        assert data(other, "POST", LOCK, key="brief", waitMs=60_000)["fenceToken"] > brief


def test_member_operations_on_a_cluster() -> None:
    with three_nodes() as cluster:
        heir, third, first = sorted(cluster.nodes, key=leads)
        assert set(call(heir, "GET", "/serverlist")[1].split()) == {
            each.address for each in cluster.nodes}
        assert data(heir, "POST", f"{CORE}/namespace", namespaceId="dev", namespaceName="dev")
        wait_until(lambda: data(third, "GET", f"{CORE}/namespace/check", namespaceId="dev"),
                   WAIT_S, "all have the namespace")
        raft = f"{CORE}/ops/raft"
        assert "of a member" in data(first, "POST", raft, 400, command="removePeer", value="x")
        by_raft_port = f"{heir.host}:{heir.port + CLUSTER_OFFSET}"
        # A young cluster still spreads its leaders, which may cross the order.
        wait_until(lambda: post_json(heir, raft, command="transferLeader", value=by_raft_port)
                   == 200 and leads(heir), WAIT_S, "the lead is handed over")
        data(first, "POST", raft, command="removePeer", value=third.address)
        cluster.wait_for_members(first, "it is forgotten",
                                 lambda left: left and third.address not in left)
