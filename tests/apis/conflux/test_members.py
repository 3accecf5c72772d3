"""Members and leader, health and metrics."""

import re

from apis.conflux.shared import Config, cluster, create, ok, refused, single
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.server import free_port, wait_until


def leader_of(node: Node) -> int | None:
    leader: int | None = ok(node.ask("GET", "/_cluster/status"))["leader_id"]
    return leader


def test_one_node_leads_itself(node: Node) -> None:
    assert ok(node.ask("GET", "/health"))["status"] == "healthy"
    assert ok(node.ask("GET", "/api/v1/ready"))["status"] == "ready"
    before = ok(node.ask("GET", "/_cluster/status"))
    assert before["members"] == [before["leader_id"]] and before["errors"] == [], before
    create(node)
    wait_until(lambda: ok(node.ask("GET", "/_cluster/status"))["last_applied_log"]
               > before["last_applied_log"], MAX_WAIT_S, "the log has grown")
    refused(node.ask("POST", "/_cluster/leader/transfer"), 409, "is standalone")
    for path, way in (("initialize", "--members"), ("backup", "musterctl backup"),
                      ("restore", "musterctl restore")):
        refused(node.ask("POST", f"/_cluster/{path}"), 501, way)


def test_the_leader_hands_over(three: list[Node]) -> None:
    assert [ok(node.ask("GET", "/ready"))["status"] for node in three] == ["ready"] * 3
    members = ok(three[0].ask("GET", "/_cluster/nodes"))["nodes"]
    assert {one["address"] for one in members} == {node.server.address for node in three}
    before = ok(three[0].ask("GET", "/_cluster/leader"))
    target = next(one["node_id"] for one in members if one["node_id"] != before["leader_id"])
    refused(three[0].ask("POST", "/_cluster/leader/transfer", {"target_node_id": 7}), 404)
    refused(three[0].ask("POST", "/_cluster/leader/transfer",
                         {"target_node_id": target - target // 10**11}), 404)
    # Lua keeps fewer digits than JavaScript and jq do.
    rounded = float(f"{target:.14g}")
    after = ok(three[0].ask("POST", "/_cluster/leader/transfer", {"target_node_id": rounded}))
    assert ok(three[0].ask("POST", "/_cluster/leader/transfer",
                           {"target_node_id": target}))["leader_id"] == target
    assert after["leader_id"] == target and after["current_term"] > before["current_term"], after
    wait_until(lambda: len({leader_of(node) for node in three} - {None}) == 1
               and all(map(leader_of, three)), MAX_WAIT_S, "all know one leader")


def test_a_member_is_added_and_removed() -> None:
    node = cluster()[0]

    def addresses() -> set[str]:
        return {one["address"] for one in ok(node.ask("GET", "/_cluster/nodes"))["nodes"]}

    before = addresses()
    own = ok(node.ask("GET", "/_cluster/leader"))
    offset = int(own["raft_address"].split(":")[1]) - int(own["address"].split(":")[1])
    refused(node.ask("POST", "/_cluster/nodes", {"api_address": "127.0.0.1:1"}), 400,
            "raft_address")
    port = free_port()
    added = ok(node.ask("POST", "/_cluster/nodes", {
        "node_id": 4, "raft_address": f"127.0.0.1:{port + offset}"}), 202)
    wait_until(lambda: addresses() == before | {f"127.0.0.1:{port}"}, MAX_WAIT_S,
               "it is a member")
    seen = ok(node.ask("GET", "/_cluster/status"))["nodes"][str(added["node_id"])]
    assert (seen["status"], seen["is_reachable"]) == ("Learner", False), seen
    ok(node.ask("DELETE", f"/_cluster/nodes/{added['node_id']}"), 202)
    wait_until(lambda: all(len(ok(one.ask("GET", "/_cluster/status"))["members"]) == 3
                           for one in cluster()), MAX_WAIT_S, "it is gone")


def test_metrics_have_confluxs_names(config: Config) -> None:
    def scrape() -> dict[str, float]:
        text = single().ask("GET", "/metrics").text
        return {name: float(value) for name, value in re.findall(r"(?m)^(conflux_.*) (\S+)$", text)}

    before = scrape()
    ok(config.ask("GET"))
    route = 'method="GET",path="/api/v1/mgt/configs/{id}"'
    grown = (f'conflux_http_requests_total{{{route},status="200"}}',
             f"conflux_http_requests_duration_seconds_count{{{route}}}",
             'conflux_authz_checks_total{result="allowed"}')
    wait_until(lambda: all(scrape().get(name) == before.get(name, 0) + 1 for name in grown),
               MAX_WAIT_S, lambda: f"{grown} have grown by one: {scrape()}")
    assert before[f'conflux_configs_total{{tenant="{config.tenant}"}}'] == 1
    assert before["conflux_raft_is_leader"] == 1 and before["conflux_raft_current_term"] > 0
    assert before["conflux_raft_last_applied_log_index"] > 0
