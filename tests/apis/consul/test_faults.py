"""Nodes die, restart and hand over. Each test leaves all three running."""

import json
import time
from functools import partial

import pytest

from apis.consul.consul_cluster import (
    ConsulCluster,
    addresses,
    contents,
    fill,
    holder,
    locked,
    register,
    shows,
    statuses,
)
from apis.consul.data_set import Ends
from apis.consul.load import Load
from clients.support.accounts import ask
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S
from harness.support.consul_target import Target
from harness.support.consul_waiting import hold
from harness.support.http_client import receive
from harness.support.server import wait_until

pytestmark = pytest.mark.process("leader faults")


def test_leader_killed_under_load(cluster: ConsulCluster) -> None:
    with Load(cluster, "killed").running() as load:
        for _ in range(3):
            with cluster.without(cluster.leader()):
                load.advances()
            load.advances()


def test_leader_transferred_under_load(cluster: ConsulCluster) -> None:
    with Load(cluster, "handed").running() as load:
        old = cluster.leader()
        new, asked = (old + 1) % 3, cluster.apis[(old + 2) % 3]
        servers = asked.get("/v1/operator/raft/configuration")["Servers"]
        ids = {server["Address"]: server["ID"] for server in servers}
        same(sorted(ids), sorted(cluster.peers))
        transfer = "/v1/operator/raft/transfer-leader"
        same(asked.ok("POST", f"{transfer}?id={ids[cluster.peers[new]]}").json, {"Success": True})
        becomes(cluster.leader, new)
        load.advances()
        old = cluster.leader()
        same(cluster.apis[old].ok("POST", transfer).json, {"Success": True})
        becomes(lambda: cluster.leader() != old, True)
        load.advances()


def test_timers_and_waiters_outlive_the_leader(cluster: ConsulCluster) -> None:
    leader = cluster.leader()
    other = cluster.apis[leader - 1]
    other.put("/v1/kv/awaited", "old")
    waiting = hold(other, "/v1/kv/awaited?raw")
    register(cluster.apis[leader], "lapsing", Check={"TTL": "3s", "Status": "passing"})
    locked(cluster.apis[leader], "lapsing", TTL="2s")
    with cluster.without(leader):
        shows(cluster, "lapsing", "critical")
        cluster.everywhere(lambda api: holder(api, "lapsing"), None)
        other.put("/v1/kv/awaited", "new")
        same(receive(waiting).text, "new")


def test_a_node_alone_answers_only_stale_reads(cluster: ConsulCluster) -> None:
    leader = cluster.leader()
    api = cluster.apis[leader]
    api.put("/v1/kv/alone", "kept")
    with cluster.without(leader - 1, leader - 2):
        refused = [api.send("GET", "/v1/kv/alone?consistent"), api.send("PUT", "/v1/kv/unsure")]
        same([receive(each).status // 100 for each in refused], [5, 5])
        stale = partial(api.ok, "GET", "/v1/kv/alone?stale&raw")
        becomes(lambda: stale().headers["X-Consul-KnownLeader"], "false")
        same(stale().text, "kept")


def test_timers_restart_after_the_majority_was_paused(cluster: ConsulCluster) -> None:
    """The leader is among the paused nodes, so it wakes up with overdue timers of its own."""
    ttl_s, leader = 8, cluster.leader()
    api, paused = cluster.apis[leader - 1], [cluster.nodes[leader], cluster.nodes[leader - 2]]
    lock = partial(ask, cluster.nodes[leader - 1], path="/v3/client/lock", key="paused")

    def has_expired() -> list[bool]:
        return ["critical" in statuses(api, "paused"), holder(api, "paused") is None,
                json.loads(lock("GET"))["data"]["state"] != "locked"]

    began = time.monotonic()
    register(api, "paused", Checks=[{"TTL": f"{ttl_s}s", "Status": "passing"}] * 12)
    locked(api, "paused", TTL=f"{ttl_s // 2}s")  # a session lasts twice its TTL
    lock("POST", ttlMs=str(ttl_s * 1000))
    for node in paused:
        cluster.members.pause(node)
    paused_at = time.monotonic()
    try:
        while time.monotonic() < paused_at + ttl_s:  # each request waits seconds for a leader
            api.call("GET", "/v1/kv/paused?consistent")
    finally:
        resumed_at = time.monotonic()
        for node in paused:
            cluster.members.resume(node)
    cluster.everywhere(lambda each: each.call("GET", "/v1/kv/none?consistent").status, 404)
    time_left = ttl_s - (paused_at - began) - 1

    def all_have_expired() -> bool:
        expired = has_expired()
        assert not any(expired) or time.monotonic() - resumed_at > time_left, expired
        return all(expired)

    wait_until(all_have_expired, MAX_WAIT_S, "checks, session and lock expire", 0.2)


@pytest.mark.process("node faults")
def test_checks_are_taken_over(cluster: ConsulCluster) -> None:
    ids = [f"probed-{number}" for number in range(12)]
    with Target() as target:
        for number, name in enumerate(ids):
            register(cluster.apis[number % 3], "probed", ID=name, Port=8000 + number,
                     Check={"HTTP": f"http://{target.address}/{name}", "Interval": "1s"})
        shows(cluster, "probed", *["passing"] * len(ids))
        for dead, (code, status) in enumerate(((429, "warning"), (500, "critical"),
                                               (200, "passing"))):
            with cluster.without(dead):
                target.status = code
                shows(cluster, "probed", *[status] * len(ids))
        for name in ids:
            cluster.apis[0].put(f"/v1/agent/service/deregister/{name}")


@pytest.mark.process("node faults")
def test_restart_of_all_keeps_everything(cluster: ConsulCluster) -> None:
    host = "127.0.30.1"
    api = cluster.apis[0].but(source=host)
    fill(api, "kept")
    api.put("/v1/kv/kept/gone")
    api.ok("DELETE", "/v1/kv/kept/gone")
    before, of_keys = contents(api, "kept"), api.ok("GET", "/v1/kv/kept?keys").index
    with cluster.without(0, 1, 2):
        pass
    for each in cluster.apis:
        for path, content in contents(each.but(source=host), "kept").items():
            same((path, content), (path, before[path]))
        assert each.ok("GET", "/v1/kv/kept?keys").index >= of_keys, "the index went back"
    becomes(lambda: cluster.nacos_ips(2, "kept"), [host, "127.0.30.2"])


@pytest.mark.process("node faults")
def test_lock_and_service_outlive_the_node_used(ends: Ends) -> None:
    cluster, host = ends.cluster, "127.0.10.1"
    ends.by_consul("steady", host, Address="")
    session = ends.consul("lock", host=host, name="steady")

    def all_is_there(node: int, client: str) -> None:
        becomes(lambda: ends.consul("get", node, name="steady")["Session"], session)
        becomes(lambda: [each["ip"] for each in
                         ends.nacos("list", client=client, service="steady")], [host])
        becomes(partial(cluster.dig, node, "steady.service.consul"), [host])

    same(cluster.nodes[1].stop(MAX_WAIT_S), 0)
    with cluster.without(1):
        all_is_there(2, "main")
    all_is_there(1, "second")
    same(ends.consul("renew", host=host, name=session)["Node"], "127-0-10-1")


@pytest.mark.process("node faults")
def test_old_indexes_are_answered_after_a_restart(ends: Ends) -> None:
    ips, indexes = ["127.0.16.3", "127.0.16.4"], []
    watch = partial(ends.consul, "watch", name="beaten")

    def listed(node: int, index: int = 0) -> list[str]:
        return addresses(watch(node, index=index)["entries"])

    for count, client in enumerate(("main", "second"), 1):
        ends.by_nacos("beaten", ips[count - 1], client)
        becomes(partial(listed, 0), ips[:count])
        indexes.append(watch(0)["index"])
    with ends.cluster.without(0, 1, 2):
        pass
    for node in range(3):  # the SDK registers them again by itself
        becomes(partial(listed, node), ips)
        for index in indexes:
            if index != watch(node)["index"]:
                same(listed(node, index), ips)
