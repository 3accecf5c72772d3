"""Staged rollouts of Nacos configs."""

import contextlib
import hashlib
import http.client
import select
from collections.abc import Iterator

import pytest

from apis.changes.fleet import (
    FOREVER_S,
    HELD,
    QUICK,
    Fleet,
    as_client,
    fleet,
    nacos_reader,
    plan,
    reaches,
    started,
)
from apis.changes.listeners import held_request
from apis.changes.reviewing import ROLE, Team, refused, require_approval
from apis.changes.support import PORT_SCHEMA, Namespace, rejected
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import becomes
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch


@pytest.fixture
def shop(team: Team) -> Namespace:
    made = team.namespace()
    made.publish("a", "old").ok()
    return made


@pytest.fixture
def apps(shop: Namespace) -> Iterator[Fleet]:
    with fleet(shop.server, nacos_reader(shop)).running() as running:
        yield running


def held(team: Team, shop: Namespace, apps: Fleet) -> str:
    change = started(team.author, shop.policy, "G/a", content="new", rollout=HELD)
    becomes(lambda: len(apps.holders("new")), 1)
    return change


def test_good_change_passes_all_stages(team: Team, shop: Namespace, apps: Fleet) -> None:
    require_approval(shop.policy, rollout=QUICK)
    with team.webhook(shop.policy, events=["change.*", "config.*"]) as receiver:
        change = team.author.pending(shop.policy, "G/a", content="new")
        assert team.first.act("approve", change).json["state"] == "RUNNING"
        shown = reaches(team.first, change, "COMPLETED")
        becomes(receiver.types, ["change.created", "change.approved", "change.stage_started",
                                 "change.stage_started", "change.completed", "config.published"])
    assert [(each["selected"], each["of"]) for each in shown["rollout"]["stages"]] == [
        (1, 5), (5, 5)]
    assert shown["rollout"]["services"] == [f"public/DEFAULT_GROUP/{apps.service}"]
    assert team.author.show(change)["history"][2]["note"] == "stage 1 (20%) has 1 of 5 clients"
    assert apps.histories() == [["old", "new"]] * 5
    revert = team.author.act("revert", change).ok().json
    assert (revert["state"], shop.read("a")) == ("COMPLETED", "old")
    assert team.author.show(change)["revertedBy"] == revert["id"]


def test_crash_reaches_only_the_first_stage(team: Team, shop: Namespace, apps: Fleet) -> None:
    shop.policy.set(rollout=QUICK)
    rejected(shop.publish("a", "crash"), "needs a change request")
    with team.webhook(shop.policy, events=["change.rolled_back"]) as receiver:
        change = started(team.author, shop.policy, "G/a", content="crash")
        shown = reaches(team.author, change, "ROLLED_BACK", 1)
        becomes(receiver.types, ["change.rolled_back"])
    assert apps.histories() == [["old"]] * 4 + [["old", "crash"]]
    (canary,) = apps.holders("crash")
    assert shown["rollout"]["evidence"]["badClients"] == [canary]
    assert "1 of 1 selected clients and 0 of 4 others" in shown["history"][-1]["note"]
    assert apps.read(canary) == "old"
    history = shop.call("GET", "/v3/admin/cs/history/list", "a", pageNo=1, pageSize=10).ok()
    assert history.json["data"]["totalCount"] == 1


def test_crash_loop_with_heartbeats(team: Team, shop: Namespace) -> None:
    """Its instance stays healthy, because each restart comes before the timeout."""
    def restart_or_listen(address: str) -> object:
        known = f"a\2G\2{hashlib.md5(b'old').hexdigest()}\2{shop.name}\1"
        changed = fetch("POST", shop.server.url("/v1/cs/configs/listener"),
                        form={"Listening-Configs": known}, headers={
                            **as_client(address), "Long-Pulling-Timeout": "1000",
                            "Long-Pulling-Timeout-No-Hangup": "true"}).ok().text
        return nacos_reader(shop)(address) if changed.strip() else "old"

    with fleet(shop.server, restart_or_listen).running() as apps:
        change = started(team.author, shop.policy, "G/a", content="new", rollout=HELD)
        reaches(team.author, change, "ROLLED_BACK", 1)
        becomes(apps.histories, [["old"]] * 4 + [["old", "new", "old"]])


def test_moved_clients_give_no_evidence(team: Team, shop: Namespace, apps: Fleet) -> None:
    change = held(team, shop, apps)

    def waits_for() -> str:
        return str(team.author.show(change)["rollout"]["evidence"]["waitsFor"])

    with contextlib.closing(GrpcConnection(shop.server.host, shop.server.sdk_port)) as client:
        connection = client.call("ServerCheckRequest", {})[1]["connectionId"]

        def move() -> bool:
            fetch("POST", shop.server.url("/v3/admin/core/loader/reloadClient"),
                  form={"connectionId": connection}, token=team.admin.token).ok()
            return "clients may be reconnecting" in waits_for()

        becomes(waits_for, "")
        becomes(move, True)
    becomes(waits_for, "")
    team.author.act("abort", change).ok()


def test_preview_counts_processes_that_share_an_address(team: Team, shop: Namespace) -> None:
    def preview(**query: str) -> list[object]:
        shown = team.author.call("POST", "/changes", {"content": "new", "rollout": QUICK},
                                 api="nacos", scope=shop.name, config="G/a", dryRun="true", **query)
        return [(stage.get("selected"), stage.get("selectedAtMost"), stage.get("of"))
                for stage in shown.ok().json["rollout"]["stages"]]

    with contextlib.ExitStack() as stack:
        for _ in range(3):
            client = GrpcConnection(shop.server.host, shop.server.sdk_port)
            stack.callback(client.close)
            client.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
                {"tenant": shop.name, "group": "G", "dataId": "a", "md5": ""}]})
        assert preview(clients="true") == [(3, 3, 3)] * 2
        assert preview() == [(None, None, None)] * 2


def test_pause_resume_and_abort(team: Team, shop: Namespace, apps: Fleet) -> None:
    change = held(team, shop, apps)
    reader = team.permitted(f"{shop.name}:*:*", "r")
    refused(reader.act("abort", change), 403, "no permission")
    assert [user.show(change)["mayIntervene"] for user in (reader, team.author)] == [False, True]
    refused(team.author.act("resume", change), 409, "not PAUSED")
    assert team.author.act("pause", change, note="Lunch").json["state"] == "PAUSED"
    becomes(lambda: "rollout_paused" in team.admin.call("GET", "/cluster/status").text, True)
    assert team.author.act("resume", change).json["state"] == "RUNNING"
    other = team.author.call("POST", "/changes", {"content": "other"}, api="nacos",
                             scope=shop.name, config="G/a", dryRun="true")
    refused(other, 409, f"change abort {change}")
    assert team.author.act("abort", change).ok().json["state"] == "ROLLED_BACK"
    becomes(apps.histories, [["old"]] * 4 + [["old", "new", "old"]])
    refused(team.author.act("pause", change), 409, "is ROLLED_BACK")
    assert [each["event"] for each in team.author.show(change)["history"]] == [
        "created", "stage_started", "paused", "resumed", "rolled_back"]


def test_only_another_approver_promotes(team: Team, shop: Namespace, apps: Fleet) -> None:
    require_approval(shop.policy, rollout=HELD)
    change = team.author.pending(shop.policy, "G/a", content="new")
    refused(team.first.act("promote", change), 409, "is PENDING")
    team.first.act("approve", change)
    becomes(lambda: len(apps.holders("new")), 1)
    for user in (team.author, team.permitted(f"{shop.name}:*:*", "rw")):
        refused(user.act("promote", change), 403, "an approver other than the author")
        assert not user.show(change)["mayPromote"]
    assert team.second.show(change)["mayPromote"]
    team.second.act("promote", change, note="Looks fine")
    history = reaches(team.author, change, "COMPLETED")["history"]
    assert [(each["actor"], each["note"]) for each in history if each["event"] == "promoted"] == [
        (team.second.name, "Looks fine")]


def test_long_polls_are_judged_without_instances(team: Team, shop: Namespace) -> None:
    def listen(address: str) -> None:
        known = f"a\2G\2{hashlib.md5(b'old').hexdigest()}\2{shop.name}\1"
        polls[address] = stack.enter_context(held_request(
            shop.server.host, shop.server.port, "/nacos/v1/cs/configs/listener",
            {**as_client(address), **named, "Long-Pulling-Timeout": "60000"},
            {"Listening-Configs": known}))

    named = {"Client-AppName": "worker"}
    polls: dict[str, http.client.HTTPConnection] = {}
    neighbors = fleet(shop.server, lambda _: None)
    with contextlib.ExitStack() as stack, neighbors.running():
        for address in neighbors.addresses:
            listen(address)
        becomes(lambda: team.author.call("GET", "/explain/config", api="nacos", scope=shop.name,
                                         config="G/a").json["clientCount"], 5)
        change = started(team.author, shop.policy, "G/a", content="new", rollout=HELD)
        sockets = [poll.sock for poll in polls.values()]
        (notified,), _, _ = select.select(sockets, [], [], MAX_WAIT_S)
        (canary,) = (address for address, poll in polls.items() if poll.sock is notified)
        assert shop.read("a", headers={**as_client(canary), **named}) == "new"
        evidence = reaches(team.admin, change, "ROLLED_BACK", 1)["rollout"]["evidence"]
    assert evidence["badClients"] == [canary]
    assert [each["name"] for each in evidence["services"] if each["isConcerned"]] == [
        f"public/DEFAULT_GROUP/{neighbors.service}"]
    assert [each["name"] for each in evidence["services"] if each["isProgram"]] == ["worker"]
    outsider = team.permitted(f"{shop.name}:*:*", "r")
    assert neighbors.service not in outsider.call("GET", f"/changes/{change}").ok().text


def test_candidate_stays_out_of_the_stored_config(team: Team, shop: Namespace, apps: Fleet) -> None:
    change = held(team, shop, apps)
    (canary,) = apps.holders("new")
    assert shop.call("GET", "/v3/admin/cs/config", "a").json["data"]["content"] == "old"
    assert shop.call("GET", "/v3/admin/cs/config/gray/list", "a").json["data"] == []
    shop.publish("a", "old", desc="Metadata stays editable").ok()
    assert apps.read(canary) == "new"
    shop.publish("a", "beta", headers={"betaIps": canary}).ok()
    assert apps.read(canary) == "beta"
    shop.call("DELETE", "/v3/admin/cs/config/beta", "a").ok()
    assert apps.read(canary) == "new"
    shop.publish("a", "direct").ok()
    assert apps.read(canary) == "direct"
    reaches(team.author, change, "STALE")
    shop.publish("a", "old").ok()
    assert apps.read(canary) == "old"


def test_one_change_at_a_time_and_emergencies(team: Team, shop: Namespace, apps: Fleet) -> None:
    require_approval(shop.policy, rollout=HELD)
    first, second = (team.author.pending(shop.policy, "G/a", content=text)
                     for text in ("new", "other"))
    team.first.act("approve", first)
    becomes(lambda: len(apps.holders("new")), 1)
    assert team.author.request(shop.policy, "G/a", content="new").json["id"] == first
    refused(team.first.act("approve", second), 409, f"change abort {first}")
    assert team.admin.act("approve", second, emergency="Outage").ok().json["state"] == "COMPLETED"
    assert team.first.show(first)["state"] == "ROLLED_BACK"
    becomes(apps.histories, [["old", "other"]] * 4 + [["old", "new", "other"]])
    third = team.author.pending(shop.policy, "G/a", content="third")
    team.first.act("approve", third)
    becomes(lambda: len(apps.holders("third")), 1)
    assert team.admin.act("approve", third, emergency="Now").ok().json["state"] == "COMPLETED"
    becomes(lambda: len(apps.holders("third")), 5)


def test_emergency_can_keep_the_main_version(team: Team, shop: Namespace, apps: Fleet) -> None:
    change = held(team, shop, apps)
    refused(team.author.request(shop.policy, "G/a", content="old"), 409, f"change abort {change}")
    ended = team.admin.request(shop.policy, "G/a", content="old", emergency="Outage").ok().json
    assert (ended["id"], ended["state"], ended["history"][-1]["note"]) == (
        change, "ROLLED_BACK", "emergency: Outage")
    becomes(apps.histories, [["old"]] * 4 + [["old", "new", "old"]])


def test_new_policy_ends_a_rollout(team: Team, shop: Namespace, apps: Fleet) -> None:
    change = held(team, shop, apps)
    shop.policy.set(approval={"role": ROLE, "count": 1})
    reaches(team.author, change, "STALE")
    becomes(lambda: len(apps.holders("old")), 5)


def test_no_evidence_no_start(team: Team, shop: Namespace) -> None:
    with fleet(shop.server, nacos_reader(shop)).running(registers=False) as apps:
        change = started(team.author, shop.policy, "G/a", content="new", rollout=QUICK)
        note = reaches(team.author, change, "FAILED", 0)["history"][-1]["note"]
        assert "only 0 of 5 clients have healthy instances" in note
        assert apps.histories() == [["old"]] * 5
    change = started(team.author, shop.policy, "G/a", content="new",
                     rollout=plan((100, 1), timedOnly=True))
    reaches(team.author, change, "COMPLETED")


def test_zone_stage(team: Team, shop: Namespace) -> None:
    def read(address: str) -> str | None:
        zone = "a" if address.endswith((".1", ".2")) else "b"
        return shop.read("a", headers={**as_client(address), "Client-Labels": f"Zone={zone}"})

    stages = [{"zones": ["a"], "networks": ["127.9.0.5/32"], "bakeSeconds": FOREVER_S},
              {"percent": 100, "bakeSeconds": 1}]
    with fleet(shop.server, read).running() as apps:
        change = started(team.author, shop.policy, "G/a", content="new", rollout={"stages": stages})
        becomes(lambda: apps.holders("new"), ["127.9.0.1", "127.9.0.2", "127.9.0.5"])
        team.author.act("abort", change).ok()


def test_refused_requests(team: Team, shop: Namespace) -> None:
    def request(config: str = "G/a", **body: object) -> tuple[int, str]:
        response = team.author.request(shop.policy, config, **{"content": "new", **body})
        return response.status, response.json.get("message") or response.json["state"]

    assert request(rollout=plan((50, 1))) == (400, "the last stage must be 100%")
    assert "need stages" in request(rollout={"timedOnly": True})[1]
    assert "a creation" in request("G/b", rollout=QUICK)[1]
    assert "rollouts.prometheus.url" in request(rollout={**QUICK, "checks": [{"query": "up"}]})[1]
    shop.policy.set({"*.json": PORT_SCHEMA}, rollout=HELD, exemptions=["free"])
    assert "requires the stages 20%:1h,100%:1s" in request(rollout=QUICK)[1]
    assert "only the policy itself" in request(rollout={"timedOnly": True})[1]
    assert "only the policy itself" in request(rollout={"services": ["public/G/typo"]})[1]
    assert request("G/b.json", content='{"port": 1}') == (200, "COMPLETED")
    assert request("G/b.json", content="{}")[0] == 400
    shop.publish("free", "1").ok()
    assert team.admin.listed(api="nacos", scope=shop.name) == []
