"""Values and administration on one node."""

import dataclasses
import re

from apis.memquorum import quick_start
from apis.memquorum.clients import MEMORY, ON, engines, key_path, ok, refused, rpc, single
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.grpc_stubs import code_of
from harness.support.server import free_port, wait_until

VALUE_BYTES_MAX = (4 << 20) - 4096


def test_quick_start_on_one_node(node: Node) -> None:
    quick_start.write(node)
    quick_start.read(node)
    node.server.kill9()
    node.server.start()
    quick_start.read(node)
    quick_start.delete(node, node)
    quick_start.look_around(node, 1, 16)
    assert "no other node" in quick_start.curl(node, quick_start.TRANSFER)["error"]


def test_an_engines_health_is_on_the_consoles_port() -> None:
    port = free_port()
    with nodes(1, {**ON, "storage.partitions": 1, "console.port": port},
               name="memquorum-console") as (node,):
        at_8081 = dataclasses.replace(node, http_port=port)
        assert quick_start.curl(at_8081, quick_start.ACTUATOR)["status"] == "UP"


def test_both_rest_styles_and_grpc_share_their_data(node: Node) -> None:
    for user, key, value in (("用户", "a/b c?", "🙂\n\"\0"), ("a:b", "c", ""), ("a", "b:c", "x")):
        assert rpc(node, "Set", userId=user, key=key, value=value).message == (
            "Value set successfully")
        assert ok(node.ask("GET", key_path(user, key))) == {"value": value, "found": True}
        ok(node.ask("POST", f"{MEMORY}/set", {"userId": user, "key": key, "value": value * 2}))
        got = rpc(node, "Get", userId=user, key=key)
        assert (got.found, got.value) == (True, value * 2)
        assert rpc(node, "List", userId=user).keys == [key]
    assert rpc(node, "Delete", userId="a:b", key="c").success
    assert not rpc(node, "Delete", userId="a:b", key="c").success
    assert not rpc(node, "Get", userId="a:b", key="c").found
    ok(node.ask("POST", f"{MEMORY}/set", b'\xef\xbb\xbf{"userId":12,"key":"k","value":"v"}\r\n'))
    assert ok(node.ask("GET", f"{MEMORY}/users/12/keys")) == {"keys": ["k"]}
    assert ok(node.ask("GET", f"{MEMORY}/users/12/keys?pattern=%5Ba-j%5D")) == {"keys": []}


def test_the_largest_value_comes_back() -> None:
    node, value = single(), "v" * VALUE_BYTES_MAX
    ok(node.ask("POST", key_path("big", "k"), {"value": value}))
    refused(node.ask("POST", key_path("big", "k"), {"value": value + "v"}), 400, "longer than")
    assert rpc(node, "Get", userId="big", key="k").value == value


def test_bad_input_changes_nothing() -> None:
    node, path = single(), key_path("careless", "k")
    assert node.ask("POST", path, {}).json == {"error": "Value is required"}
    for body, cause in (({"value": None}, "Value is required"), ({"value": 1}, "a string"),
                        (b"{", "not JSON"), (b"[]", "not a JSON object"),
                        (b'{"value":"\xff"}', "not UTF-8")):
        refused(node.ask("POST", path, body), 400, cause)
    refused(node.ask("POST", f"{MEMORY}/set", {"key": "k", "value": ""}), 400, "userId is required")
    refused(node.ask("POST", f"{MEMORY}/get", {"userId": [], "key": "k"}), 400, "userId must")
    refused(node.ask("POST", key_path("careless", "k" * 1025), {"value": ""}), 400, "key is longer")
    refused(node.ask("GET", f"{MEMORY}/users/u/keys?pattern={'*' * 257}"), 400, "pattern")
    refused(node.ask("GET", f"{MEMORY}/users/u/keys?{'a&' * 1001}"), 400, "too many parameters")
    refused(node.ask("POST", path, {"value": ""}, headers={"Origin": "http://other.test"}),
            403, "cross-site")
    said = rpc(node, "Set", userId="careless", value="v")
    assert (said.success, said.message) == (False, "Error: key is required")
    assert code_of(lambda: rpc(node, "Get", key="k")) == "INVALID_ARGUMENT"
    assert node.ask("PUT", path, {"value": ""}).status == 405
    assert not rpc(node, "List", userId="careless").keys


def test_web_pages_and_remote_callers_cannot_stop_a_node() -> None:
    for headers, cause in (({"Origin": single().url}, "web pages"),
                           ({"X-Forwarded-For": "192.0.2.1"}, "own host")):
        refused(single().ask("POST", "/api/v1/admin/shutdown", headers=headers), 403, cause)
    assert ok(single().ask("GET", "/actuator/health/readiness")) == {"status": "UP"}


def test_the_log_level_changes() -> None:
    node, path = single(), "/actuator/loggers/ROOT"
    quick_start.says(node, quick_start.LOG_LEVEL, None)
    assert ok(node.ask("GET", path))["effectiveLevel"] == "DEBUG"
    refused(node.ask("POST", path, {"configuredLevel": "LOUD"}), 400, "invalid log level 'loud'")
    refused(node.ask("POST", "/actuator/loggers/io.grpc", {"configuredLevel": "OFF"}), 404,
            "only logger is ROOT")
    assert node.ask("POST", path, {"configuredLevel": None}).status == 204
    assert ok(node.ask("GET", path))["effectiveLevel"] == "INFO"


def test_raft_calls_from_clients_are_refused(node: Node) -> None:
    vote = rpc(node, "RequestVote", term=99, candidateId="x", lastLogIndex=1 << 40, lastLogTerm=99)
    added = rpc(node, "AppendEntries", term=99, leaderId="x", entries=[{"term": 99, "index": 1}])
    assert not vote.voteGranted and not added.success
    assert 0 < vote.term == added.term < 99


def test_a_standalone_node_reports_its_status_and_metrics(node: Node) -> None:
    wait_until(lambda: engines(node), MAX_WAIT_S, "it is registered")
    assert engines(node)[node.grpc_port]["instanceId"] == "one"
    status = rpc(node, "GetClusterStatus")
    assert (status.leaderId, status.totalShards) == ("one", 16)
    assert [(each.address, each.role, each.healthy, each.shards) for each in status.nodes] == [
        (f"127.0.0.1:{node.grpc_port}", "LEADER", True, list(range(16)))]
    assert rpc(node, "HealthCheck").healthy
    text = node.ask("GET", "/actuator/prometheus").text
    assert len(re.findall(r'^memquorum_raft_state\{.*state="leader"\} 1$', text, re.M)) == 17
    for name in ('memquorum_raft_leader_elections_total{group="shard-15"}', "http_requests_total",
                 "jvm_memory_used_bytes", "process_cpu_seconds_total"):
        assert f"\n{name}" in text, name
