"""Change requests for Nacos configs: who decides, and what clients get."""

import contextlib
from typing import Any

import pytest

from apis.changes.reviewing import Team, User, refused, require_approval, reviewed_node
from apis.changes.support import PORT_SCHEMA, Namespace, Policy, fresh, rejected
from apis.changes.test_nacos import GOOD, NAME, NEWER, PATHS, WRONG_PORT
from harness.support.assertions import in_parallel
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch

CONFIG = f"G/{NAME}"
THIRD = '{"port": 3}'


@pytest.fixture
def space(team: Team) -> Namespace:
    made = team.namespace()
    made.publish(NAME, GOOD, type="json", desc="old").ok()
    require_approval(made.policy, schemas={"*.json": PORT_SCHEMA}, exemptions=["tmp/*"])
    return made


def stored(space: Namespace) -> Any:
    return space.call("GET", "/v3/admin/cs/config", NAME).ok().json["data"]


@pytest.mark.parametrize("path", PATHS)
def test_no_path_skips_the_approval(space: Namespace, path: str) -> None:
    write, client = PATHS[path]
    before = space.read(NAME, **client)
    rejected(write(space, reviewed_node()[1], NEWER), "needs approval",
             f"musterctl change create {NAME} --namespace {space.name} --group G")
    assert space.read(NAME, **client) == before


def test_no_deletion_skips_the_approval(team: Team, space: Namespace) -> None:
    team.complete(team.author.pending(space.policy, CONFIG, content=NEWER, grayIps=["127.0.0.1"]))
    for path in ("/v1/cs/configs", "/v2/cs/config", "/v3/admin/cs/config",
                 "/v3/console/cs/config", "/v3/admin/cs/config/beta"):
        rejected(space.call("DELETE", path, NAME), "needs approval")
    rejected(space.call("DELETE", "/v1/cs/configs", NAME, beta="true"))
    rejected(space.call("DELETE", "/v3/admin/cs/config/batch", NAME, ids=stored(space)["id"]))
    rejected(reviewed_node()[1].call("DELETE", f"/v1/kv/nacos/{space.name}/{CONFIG}"))
    with contextlib.closing(GrpcConnection(space.server.host, space.server.sdk_port)) as client:
        body = client.call("ConfigRemoveRequest",
                           {"tenant": space.name, "group": "G", "dataId": NAME})[1]
    assert (body["errorCode"], "--delete" in body["message"]) == (400, True)
    assert (stored(space)["content"], space.read(NAME)) == (GOOD, NEWER)
    team.complete(team.author.pending(space.policy, CONFIG, action="DELETE", gray=True))
    assert space.read(NAME) == GOOD
    deletion = team.author.pending(space.policy, CONFIG, action="DELETE")
    assert team.first.diff(deletion)["content"] == (GOOD, None)
    team.complete(deletion)
    assert space.read(NAME) is None
    team.author.act("revert", deletion).ok()
    assert (stored(space)["content"], stored(space)["desc"]) == (GOOD, "old")


def test_two_other_accounts_approve(team: Team, space: Namespace) -> None:
    require_approval(space.policy, 2)
    change = team.author.pending(space.policy, CONFIG, content=NEWER, note="Move the port")
    assert team.author.pending(space.policy, CONFIG, content=NEWER) == change
    assert team.first.diff(change) == {"content": (GOOD, NEWER)}
    refused(team.author.act("approve", change), 403, "someone other than its author")
    refused(team.admin.act("approve", change), 403, "with the role approvers")
    assert team.first.act("approve", change).status == 202
    refused(team.first.act("approve", change), 409, "already approved")
    # Metadata needs no approval, and the change must not undo it.
    space.publish(NAME, GOOD, type="json", desc="new").ok()
    assert space.read(NAME) == GOOD
    done = team.second.act("approve", change, note="fine").ok().json
    assert [(each["event"], each["actor"], each["note"]) for each in done["history"]] == [
        ("created", team.author.name, "Move the port"), ("approved", team.first.name, ""),
        ("approved", team.second.name, "fine"), ("completed", team.second.name, "")]
    now = stored(space)
    assert (now["content"], now["desc"], now["type"]) == (NEWER, "new", "json")
    history = space.call("GET", "/v3/admin/cs/history/list", NAME, pageNo=1, pageSize=1).ok().json
    assert history["data"]["pageItems"][0]["srcUser"] == team.author.name
    refused(team.first.act("reject", change), 409, "is COMPLETED")
    assert team.author.request(space.policy, CONFIG, content=NEWER).json == {"state": "UNCHANGED"}


def test_rejected_and_canceled_changes_publish_nothing(team: Team, space: Namespace) -> None:
    one, other = (team.author.pending(space.policy, CONFIG, content=each)
                  for each in (NEWER, THIRD))
    refused(team.first.act("cancel", one), 403, "only the author")
    assert team.first.act("reject", one).ok().json["state"] == "REJECTED"
    assert team.author.act("cancel", other).ok().json["state"] == "CANCELED"
    for change in (one, other):
        assert team.second.act("approve", change).status == 409
        assert team.author.act("revert", change).status == 409
    assert space.read(NAME) == GOOD


def test_only_one_of_competing_changes_completes(team: Team, space: Namespace) -> None:
    contents = [f'{{"port": {number}}}' for number in range(10, 16)]
    changes = [team.author.pending(space.policy, CONFIG, content=each) for each in contents]
    approver = team.first
    statuses = in_parallel(lambda each: approver.act("approve", each).status, changes, 6)
    assert sorted(statuses) == [200] + [409] * 5
    assert space.read(NAME) == contents[statuses.index(200)]
    assert sorted(approver.show(each)["state"] for each in changes) == ["COMPLETED"] + ["STALE"] * 5


def test_another_policy_makes_a_change_stale(team: Team, space: Namespace) -> None:
    change = team.author.pending(space.policy, CONFIG, content=NEWER)
    require_approval(space.policy, schemas={"*": {"properties": {"port": {"maximum": 1}}}})
    assert team.first.show(change)["state"] == "PENDING"
    refused(team.first.act("approve", change), 409, "is STALE: the policy of")
    require_approval(space.policy)
    change = team.author.pending(space.policy, CONFIG, content=NEWER)
    require_approval(space.policy, 2)
    assert team.first.show(change)["state"] == "STALE"
    assert space.read(NAME) == GOOD


def test_emergency_needs_an_administrator_and_valid_content(team: Team, space: Namespace) -> None:
    refused(team.author.request(space.policy, CONFIG, content=NEWER, emergency="fire"), 403,
            "only an administrator")
    refused(team.admin.request(space.policy, CONFIG, content=NEWER, emergency=" "), 400, "reason")
    rejected(team.admin.request(space.policy, CONFIG, content=WRONG_PORT, emergency="fire"))
    done = team.admin.request(space.policy, CONFIG, content=NEWER, emergency="fire").ok().json
    assert (done["state"], done["isEmergency"], space.read(NAME)) == ("COMPLETED", True, NEWER)
    change = team.author.pending(space.policy, CONFIG, content=THIRD)
    assert team.first.act("approve", change, emergency="flood").status == 403
    assert team.admin.act("reject", change, emergency="flood").status == 400
    team.admin.act("approve", change, emergency="flood").ok()
    assert space.read(NAME) == THIRD


def permitted_on_call(team: Team, configs: str, action: str) -> User:
    user = team.permitted(configs, action, role := fresh())
    team.manage("permission", role=role, resource="console/emergency", action="w")
    return user


def test_emergency_is_delegated_for_writable_configs(team: Team, space: Namespace) -> None:
    for pattern in ("*", "console/*", "console/emergenc*"):
        wildcard = team.permitted(pattern, "rw", role := fresh())
        team.manage("permission", role=role, resource="*:*:*", action="rw")
        refused(wildcard.request(space.policy, CONFIG, content=NEWER, emergency="fire"), 403,
                "console/emergency")
    writer = permitted_on_call(team, f"{space.name}:*:*", "rw")
    reader = permitted_on_call(team, f"{space.name}:*:*", "r")
    assert reader.request(space.policy, CONFIG, content=NEWER, emergency="fire").status == 403
    done = writer.request(space.policy, CONFIG, content=NEWER, emergency="fire").ok().json
    assert (done["isEmergency"], done["author"], space.read(NAME)) == (True, writer.name, NEWER)
    change = team.author.pending(space.policy, CONFIG, content=THIRD)
    assert reader.act("approve", change, emergency="flood").status == 403
    for verb in ("reject", "cancel", "promote"):
        assert writer.act(verb, change, emergency="flood").status == 400
        assert writer.act(verb, change).status == 403
    assert (writer.act("approve", change).status, space.read(NAME)) == (403, NEWER)
    writer.act("approve", change, emergency="flood").ok()
    assert space.read(NAME) == THIRD


def test_only_the_reading_of_policies_is_delegated(team: Team, space: Namespace) -> None:
    def call(user: User, method: str, path: str) -> int:
        """Without the tokens of the other APIs."""
        return fetch(method, user.server.url(f"/muster/v1/policies{path}", ""), token=user.token,
                     query={"api": "nacos", "scope": space.name}).status

    reader, wildcard = team.permitted("console/policies", "rw"), team.permitted("*", "rw")
    for path in ("", "/policy"):
        assert (call(reader, "GET", path), call(wildcard, "GET", path)) == (200, 403)
    for method, path in (("PUT", "/policy"), ("DELETE", "/policy"), ("POST", "/check")):
        response = reader.call(method, f"/policies{path}", api="nacos", scope=space.name)
        assert response.status == 403, f"{method} {path}"


def test_only_the_last_change_is_reverted_without_approval(team: Team, space: Namespace) -> None:
    team.complete(older := team.author.pending(space.policy, CONFIG, content=NEWER))
    team.complete(last := team.author.pending(space.policy, CONFIG, content=THIRD))
    refused(team.author.act("revert", older), 409, "only its last change")
    assert team.permitted(f"{space.name}:*:*", "r").act("revert", last).status == 403
    undone = team.second.act("revert", last).ok().json
    assert (undone["state"], undone["reverts"], space.read(NAME)) == ("COMPLETED", last, NEWER)
    assert undone["note"] == f"Reverts {last}"
    for change in (older, last):
        assert team.author.act("revert", change).status == 409
    assert team.author.act("revert", undone["id"]).status == 202
    assert space.read(NAME) == NEWER


def test_permissions_apply_to_changes(team: Team, space: Namespace) -> None:
    change = team.author.pending(space.policy, CONFIG, content=NEWER)
    stranger, reader = team.permitted("other:*:*", "rw"), team.permitted(f"{space.name}:*:*", "r")
    for user in (stranger, reader, team.first, team.permitted(f"{space.name}:*:*", "w")):
        assert user.request(space.policy, CONFIG, content=THIRD).status == 403
    for user in (stranger, reader):
        for verb in ("approve", "reject", "cancel"):
            assert user.act(verb, change).status == 403
    assert stranger.call("GET", f"/changes/{change}").status == 403
    assert (stranger.listed(), reader.listed(all="true")) == ([], [change])
    for method, path in (("GET", ""), ("GET", f"/{change}"), ("POST", f"/{change}/approve")):
        assert fetch(method, space.server.url(f"/muster/v1/changes{path}", "")).status == 401


def test_list_pages_through_all_partitions(team: Team, space: Namespace) -> None:
    made = [team.author.pending(space.policy, f"g{number % 5}/{number}.txt", content="a")
            for number in range(12)]
    team.complete(made[0])
    scope = {"api": "nacos", "scope": space.name}
    everything = team.first.listed(**scope, all="true")
    assert sorted(everything) == sorted(made)
    for limit in (1, 5):
        assert team.first.listed(**scope, all="true", limit=limit) == everything
        assert team.first.listed(**scope, limit=limit) == [
            each for each in everything if each != made[0]]


def test_bad_requests_store_nothing(team: Team, space: Namespace) -> None:
    rejected(team.author.request(space.policy, CONFIG, content=WRONG_PORT), "/port")
    for config, body, words in (
            (NAME, {"content": GOOD}, "GROUP/DATA_ID"), ("G/a b", {"content": GOOD}, "dataId"),
            (CONFIG, {}, "needs a content"), (CONFIG, {"content": " "}, "blank"),
            (CONFIG, {"contents": GOOD}, "unknown fields"), (CONFIG, {"action": "MERGE"}, "Nacos"),
            (CONFIG, {"content": GOOD, "type": "jsn"}, "the type must be"),
            (CONFIG, {"content": NEWER, "gray": True}, "addresses or a label"),
            (CONFIG, {"content": NEWER, "note": "n" * 5000}, "4096")):
        refused(team.author.request(space.policy, config, **body), 400, words)
    query = {"api": "nacos", "scope": space.name, "config": CONFIG}
    assert team.author.call("POST", "/changes", {"content": NEWER}, **query,
                            dryRun="yes").status == 400
    rejected(team.author.call("POST", "/changes", {"content": WRONG_PORT}, **query, dryRun="true"))
    preview = team.author.call("POST", "/changes", {"content": NEWER}, **query, dryRun="true")
    assert (preview.ok().json["state"], preview.json["diff"][0]["after"]) == ("PENDING", NEWER)
    assert team.admin.listed(api="nacos", scope=space.name, all="true") == []
    for unknown, status in (("1-1", 404), ("999-1", 404), ("one", 400)):
        assert team.first.act("approve", unknown).status == status
    for number in range(20):
        team.author.pending(space.policy, "G/a.txt", content=str(number))
    refused(team.author.request(space.policy, "G/a.txt", content="21"), 409, "20 open changes")


def test_exempt_configs_need_no_approval(team: Team, space: Namespace) -> None:
    space.publish("a", "1", group="tmp").ok()
    assert team.author.request(space.policy, "tmp/a", content="2").ok().json["state"] == "COMPLETED"
    assert space.read("a", "tmp") == "2"


def test_approval_respects_the_quota(team: Team, space: Namespace) -> None:
    space.call("POST", "/v3/admin/cs/capacity", "", "", quota=2).ok()
    one, other = (team.author.pending(space.policy, f"G/{name}", content="a") for name in "ab")
    team.complete(one)
    refused(team.first.act("approve", other), 409, "quota")
    assert (team.first.show(other)["state"], space.read("b")) == ("PENDING", None)


def test_approval_needs_authentication(full: Any) -> None:
    policy = Policy(full.server, "open")
    refused(policy.call("PUT", body={"approval": {"role": "a", "count": 1}}), 409,
            "needs authentication")
    # Without accounts, the route must not bypass Apollo's token.
    url = full.server.url("/muster/v1/changes?api=apollo&scope=DEV/a&config=default/a", "")
    refused(fetch("POST", url, {}), 403, "same credentials as a backup")
