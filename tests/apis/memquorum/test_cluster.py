"""Three nodes through the death of a leader, and four of which one lacks a shard."""

import contextlib
import json
from collections.abc import Callable
from typing import Any

from apis.memquorum import quick_start
from apis.memquorum.clients import MEMORY, ON, engines, key_path, ok, refused, rpc
from apis.memquorum.streams import produce, take
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.grpc_stubs import code_of
from harness.support.server import wait_until

SHARDS = 4
SETTINGS = {**ON, "storage.partitions": SHARDS}
# Of user123, whose hash is 7 modulo 16.
SHARD = 3
TRANSFER = "/api/v1/admin/transfer-leadership"


def soon(condition: Callable[[], Any], what: str) -> None:
    wait_until(condition, MAX_WAIT_S, what, 0.05)


def name(node: Node) -> str:
    return f"127.0.0.1-{node.grpc_port}"


def shard_at(node: Node) -> Any:
    return ok(node.ask("GET", f"{MEMORY}/shards"))["shards"][SHARD]


def leader_among(some: list[Node], at: Node, of_shard: bool = True) -> Node:
    """Of the shard or the cluster, as `at` sees it."""
    def leaders() -> list[Node]:
        leader = shard_at(at)["leaderId"] if of_shard else rpc(at, "GetClusterStatus").leaderId
        return [each for each in some if name(each) == leader]

    return wait_until(leaders, MAX_WAIT_S, "one of them leads", 0.05)[0]


def await_registry(at: Node, live: list[Node]) -> None:
    def is_current() -> bool:
        leader = rpc(at, "GetClusterStatus").leaderId
        return leader != "" and {
            port: (host["instanceId"], host["healthy"], host["metadata"]["role"],
                   host["metadata"].get("shards")) for port, host in engines(at).items()
        } == {each.grpc_port: (name(each), True, "LEADER" if name(each) == leader else "FOLLOWER",
                               "0,1,2,3") for each in live}

    soon(is_current, "the registry shows who lives, with roles and shards")


def await_health(some: list[Node]) -> None:
    soon(lambda: all(rpc(each, "HealthCheck").healthy for each in some), "all shards are led")


def move_the_leader(three: list[Node]) -> None:
    old = leader_among(three, three[0], of_shard=False)
    said = quick_start.curl(old, quick_start.TRANSFER)
    assert said["success"] and said["leaderId"] in {name(each) for each in three if each != old}
    await_registry(old, three)
    assert ok(three[0].ask("POST", TRANSFER, {"nodeId": name(old)}))["leaderId"] == name(old)
    refused(old.ask("POST", TRANSFER, {"nodeId": "nobody"}), 404, "no node")


def read_at_a_deposed_leader(three: list[Node]) -> None:
    """It finds the question when it wakes, and still takes itself for the leader."""
    path, old = key_path("user123", "turn"), leader_among(three, three[0])
    other = next(each for each in three if each != old)
    ok(old.ask("POST", path, {"value": "before"}))
    with contextlib.closing(old.connect()) as line:
        line.request("GET", path)
        assert json.load(line.getresponse())["value"] == "before"
        with old.server.paused():
            soon(lambda: other.ask("POST", path, {"value": "after"}).status == 200, "another leads")
            line.request("GET", path)
        answer = line.getresponse()
        assert answer.status in (503, 504) or json.load(answer)["value"] == "after"
    soon(lambda: other.ask("DELETE", path).status == 200, "the key is deleted")


def test_three_nodes_outlive_a_leader() -> None:
    with nodes(3, SETTINGS, name="memquorum-three") as three:
        await_registry(three[0], three)
        meta = engines(three[0])[three[1].grpc_port]["metadata"]
        assert [meta[key] for key in ("nodeId", "version", "totalShards", "replicationFactor")] == [
            name(three[1]), "1.0.0", "4", "3"] and int(meta["startTime"]) <= int(meta["lastUpdate"])
        move_the_leader(three)
        await_health(three)
        read_at_a_deposed_leader(three)
        await_registry(three[0], three)
        await_health(three)
        # The paused member is suspicious until its next probe succeeds.
        soon(lambda: ok(three[0].ask("GET", f"{MEMORY}/cluster/status"))["totalNodes"] == 3,
             "all members are up again")
        quick_start.look_around(three[0], 3, SHARDS)
        quick_start.write(three[0])
        for each in three:
            quick_start.read(each)

        leader = leader_among(three, three[0])
        left, right = (each for each in three if each != leader)
        stream = rpc(left, "Subscribe", topic="t", groupId="g", partition=SHARD)
        produce(right, "t", b"before", partition=SHARD)
        assert take(stream, 1) == [b"before"]
        leader.server.kill9()
        for each in (left, right):
            leader_among([left, right], each)
        await_registry(left, [left, right])
        quick_start.read(left)
        quick_start.delete(right, left)
        quick_start.write(left)
        produce(right, "t", b"after", partition=SHARD)
        assert take(stream, 1) == [b"after"]

        leader.server.start()
        quick_start.read(leader)
        await_registry(right, three)
        quick_start.says(left, quick_start.SHUTDOWN, {"success": True, "message": "Shutting down"})
        assert code_of(lambda: next(stream)) == "UNAVAILABLE"
        assert left.server.process.wait(MAX_WAIT_S) == 0
        await_registry(right, [leader, right])
        produce(right, "t", b"elsewhere", partition=SHARD)
        assert take(rpc(leader, "Subscribe", topic="t", groupId="g", partition=SHARD), 1) == [
            b"elsewhere"]

        leader.server.kill9()
        soon(lambda: right.ask("GET", f"{MEMORY}/health").status == 503, "it misses its majority")
        assert right.ask("GET", "/actuator/health/readiness").status == 503
        assert right.ask("GET", "/actuator/health").status == 200
        assert right.ask("GET", key_path("user123", "mykey")).status in (503, 504)


def test_a_node_without_a_replica_answers() -> None:
    with nodes(4, SETTINGS, name="memquorum-four") as four:
        def replicas() -> list[str]:
            return shard_at(four[0])["replicas"]

        def is_settled() -> bool:
            status = rpc(four[0], "GetClusterStatus")
            return all(each.nodeId in map(name, four) and len(each.shards) == 3
                       for each in status.nodes)

        soon(is_settled, "each has three of the four shards")
        await_health(four)
        outsider = next(each for each in four if name(each) not in replicas())
        holder = next(each for each in four if each != outsider)
        soon(lambda: shard_at(outsider)["leaderId"] in replicas(), "it knows the leader")
        stream = rpc(outsider, "Subscribe", topic="t", groupId="g", partition=SHARD)
        for n in range(30):
            writer, reader = (holder, outsider) if n % 3 else (outsider, holder)
            assert rpc(writer, "Set", userId="user123", key="n", value=str(n)).success
            assert rpc(reader, "Get", userId="user123", key="n").value == str(n)
        produce(holder, "t", b"far", partition=SHARD)
        assert take(stream, 1) == [b"far"]
        stream.cancel()
