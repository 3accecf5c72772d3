"""Who gets which version: fetch, rules, publish, rollback, proposals."""

import hashlib
from typing import Any

from apis.conflux import shared
from apis.conflux.shared import Config, create, ok, refused, single
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.assertions import in_parallel
from harness.support.server import wait_until


def with_versions(count: int) -> Config:
    config = create(single())
    for n in range(2, count + 1):
        ok(config.ask("POST", "/versions", {"content": f"n = {n}\n"}), 201)
    return config


def rule(version: int, priority: int = 0, **labels: str) -> dict[str, Any]:
    return {"labels": labels, "version_id": version, "priority": priority}


def gets(config: Config, **labels: str) -> int:
    """By fetch and by resolve, which must agree."""
    answer = config.fetch(**labels).ok()
    version = int(answer.headers["X-Config-Version"])
    query = "&".join(f"label.{name}={value}" for name, value in labels.items())
    assert ok(config.ask("GET", f"/resolve?{query}"))["version_id"] == version
    assert answer.text == f"n = {version}\n"
    return version


def canary(**labels: str) -> dict[str, Any]:
    return {"type": "canary", "canary_labels": labels}


def test_fetch_has_three_spellings_and_two_forms(node: Node) -> None:
    config = create(node)
    digest = hashlib.sha256(b"n = 1\n").hexdigest()
    for front in ("/api/v1/fetch/config", "/api/v1/fetch/configs", "/v1/fetch/configs"):
        answer = node.ask("GET", f"{front}/{config.path}")
        assert (answer.status, answer.text) == (200, "n = 1\n"), answer
        assert answer.headers["Content-Type"].startswith("application/toml")
        assert answer.headers["X-Config-Version"] == "1"
        assert answer.headers["X-Config-Hash"] == f"sha256:{digest}"
    target = f"/api/v1/fetch/config/{config.path}"
    wants_json = {"Accept": "application/json"}
    for wrapped in (node.ask("GET", target, headers=wants_json),
                    node.ask("GET", target + "?format=json")):
        got = ok(wrapped)
        assert (got["content"], got["format"], got["hash"]) == ("n = 1\n", "toml", digest)
    known = {"If-None-Match": answer.headers["ETag"]}
    assert node.ask("GET", target, headers=known).status == 304
    ok(config.ask("POST", "/publish", {"content": "n = 2"}))
    assert node.ask("GET", target, headers=known).text == "n = 2"

    of_json = create(node, '{"a": 1.0}', name="a.json")
    assert node.ask("GET", f"/v1/fetch/configs/{of_json.path}",
                    headers=wants_json).text == '{"a": 1.0}'
    refused(node.ask("GET", target + "x"), 404, "no config")


def test_a_browser_does_not_run_a_content() -> None:
    page = '<script xmlns="http://www.w3.org/1999/xhtml">alert(1)</script>'
    headers = create(single(), page, name="page.xml").fetch().headers
    assert headers["X-Content-Type-Options"] == "nosniff"
    assert "sandbox" in headers["Content-Security-Policy"]


def test_the_matching_rule_with_the_highest_priority_wins() -> None:
    config = with_versions(5)
    ok(config.ask("PUT", "/releases", [
        rule(1), rule(2, 10, region="eu"), rule(3, 10, Zone="a"),
        rule(4, 20, region="eu", host="web-1"), rule(5, -1, old="yes")]))
    assert gets(config) == gets(config, region="EU") == gets(config, host="web-1") == 1
    assert gets(config, REGION="eu", other="x") == 2
    assert gets(config, zone="a") == 3
    assert gets(config, zone="a", region="eu") == 2, "of equal ones, the first"
    assert gets(config, region="eu", host="web-1") == 4
    assert gets(config, old="yes") == 1
    for query in ("region=eu", "label.region=eu"):
        assert config.node.ask("GET", f"/api/v1/fetch/config/{config.path}?{query}",
                               headers={"X-Client-Label-Region": "us"}).text == "n = 2\n"

    ok(config.ask("PUT", "/releases", [rule(2, 10, region="eu")]))
    refused(config.fetch(), 404, "no release rule")
    refused(config.ask("GET", "/resolve"), 404, "no release rule")


def test_rules_come_in_three_shapes_on_three_paths() -> None:
    config = with_versions(4)
    node = config.node
    paths = (f"/api/v1/mgt/configs/{config.id}", f"/v1/mgt/configs/{config.id}",
             f"/api/v1/configs/{config.path}")
    for n, path in enumerate(paths, 2):
        rules = [rule(n, 5), rule(1, 7, b="1", a="2")]
        body = (rules, {"rules": rules, "comment": "why"}, {"releases": rules, "updater_id": 7})
        ok(node.ask("PUT", f"{path}/releases", body[n - 2]))
        assert ok(node.ask("GET", f"{path}/releases"))["releases"] == rules
        assert gets(config) == n
    ok(config.ask("PUT", "/releases", [
        {"labels": {"canary": True, "shard": 7}, "version_id": "2", "priority": "1"}]))
    assert gets(config, canary="true", shard="7") == 2


def test_canary_then_blue_and_green(config: Config) -> None:
    made = ok(config.ask("POST", "/publish", {"content": "n = 2\n", "strategy": canary(ring="0")}))
    assert (made["version_id"], gets(config), gets(config, ring="0")) == (2, 1, 2)
    ok(config.ask("POST", "/publish?strategy=canary&label.host=web-7", b"n = 3\n"))
    assert (gets(config), gets(config, ring="0"), gets(config, host="web-7")) == (1, 2, 3)
    for colour in (2, 1, 2):
        ok(config.ask("POST", "/publish", {"version_id": colour, "strategy": {"type": "stable"}}))
        assert (gets(config), gets(config, host="web-7")) == (colour, 3)
    ok(config.ask("POST", "/publish", {"version_id": 3, "strategy": canary(ring="0"),
                                       "make_default_after_mins": 30}))
    assert ok(config.ask("GET"))["next_default"]["version_id"] == 3


def test_a_canary_that_goes_to_everyone_follows_later_releases(config: Config) -> None:
    ok(config.ask("POST", "/publish", {"content": "n = 2\n", "strategy": canary(ring="0")}))
    ok(config.ask("POST", "/publish", {"version_id": 2}))
    ok(config.ask("POST", "/publish", {"content": "n = 3\n"}))
    assert (gets(config), gets(config, ring="0")) == (3, 3)


def test_the_body_of_a_rollback_chooses_its_mode() -> None:
    config = with_versions(3)
    for body, of_canary in (({"version_id": 1}, 3), ({"target_version_id": 1, "comment": "x"}, 1),
                            ({"version_id": 1, "mode": "emergency"}, 1),
                            ({"target_version_id": 1, "mode": "stable_only"}, 3)):
        ok(config.ask("PUT", "/releases", [rule(3, -5, a="b"), rule(3, 9, canary="1"), rule(2)]))
        ok(config.ask("POST", "/rollback", body))
        assert (gets(config), gets(config, canary="1")) == (1, of_canary), body


def test_of_writers_who_saw_one_revision_one_wins(config: Config) -> None:
    seen = ok(config.ask("GET", "/releases"))["revision"]
    answers = in_parallel(lambda n: config.ask(
        "POST", "/publish", {"content": f"n = {n}", "if_revision": seen}), range(8), threads=8)
    assert sorted(each.status for each in answers) == [200] + [409] * 7, answers
    assert ok(config.ask("GET"))["version_count"] == 2


def test_bad_plans_change_nothing() -> None:
    config = with_versions(2)
    before = ok(config.ask("GET"))
    fresh = {"content": "n = 3"}
    plans: list[tuple[str, Any, int, str]] = [
        ("/releases", [rule(9)], 404, "no version 9"),
        ("/releases", [{"label": {"a": "b"}, "version_id": 2}], 400, '"label"'),
        ("/releases", [{"labels": ["a"], "version_id": 2}], 400, "labels must be an object"),
        ("/releases", [{"labels": {"a": {}}, "version_id": 2}], 400, "must be a string"),
        ("/releases", [{"version_id": 1.5}], 400, "whole number"),
        ("/releases", [rule(2, 2**31)], 400, "priority"),
        ("/releases", [rule(2, n, a=str(n)) for n in range(100)], 400, "rules"),
        ("/releases", {}, 400, "must be a list"),
        ("/releases", b'[{"version_id": 2},]', 400, "not valid JSON at byte"),
        ("/publish", {**fresh, "canary_labels": {"a": "b"}}, 400, "canary_labels"),
        ("/publish", {**fresh, "strategy": {"type": "canary"}}, 400, "canary_labels"),
        ("/publish", {**fresh, "strategy": {"type": "slow"}}, 400, "slow"),
        ("/publish", {**fresh, "version_id": 2}, 400, "exactly one"),
        ("/publish", {"versionid": 2}, 400, "versionid"),
        ("/publish", {"version_id": 2, "validate_only": True}, 400, "validate_only"),
        ("/publish", {"content": "n = "}, 400, ""),
        ("/publish", b"", 400, "exactly one"),
        ("/rollback", {"version_id": 9}, 404, "no version 9"),
        ("/rollback", {"version_id": 2, "mode": "fast"}, 400, "mode")]
    for below, body, status, cause in plans:
        refused(config.ask("PUT" if below == "/releases" else "POST", below, body), status, cause)
    assert ok(config.ask("POST", "/publish", {**fresh, "validate_only": True}))["valid"]
    assert ok(config.ask("GET")) == before


def test_a_release_needs_approval_by_another_user() -> None:
    node, root = shared.guarded()
    tenant = shared.fresh()
    ok(node.ask("POST", "/sa/tenants", {"name": tenant}, token=root), 201)
    config = create(node, tenant=tenant, token=root, approval_settings={"required": True})
    ann, bob = (shared.user_of(node, root, tenant, "developer") for _ in range(2))
    by_ann = Config(node, config.id, tenant, config.name, ann)

    def propose(content: str) -> str:
        return ok(by_ann.ask("POST", "/publish", {"content": content}), 202)["proposal_id"]

    def await_status(proposal: str, status: str) -> None:
        wait_until(lambda: ok(node.ask("GET", f"/proposals/{proposal}", token=ann))["status"]
                   == status, MAX_WAIT_S, f"it is {status}")

    good, late, bad, dropped = (propose(f"n = {n}") for n in range(2, 6))
    assert config.fetch().text == "n = 1\n"
    refused(by_ann.ask("PATCH", "", {"approval_settings": None}), 403, "admin")
    refused(by_ann.ask("PATCH", "", {"approval_settings": {"required": False}}), 403, "admin")
    refused(config.ask("DELETE"), 409, "approval")
    refused(node.ask("POST", f"/proposals/{good}/approve", {"approver": "bob"}, token=ann), 403)
    refused(node.ask("POST", f"/proposals/{good}/approve"), 401)
    refused(node.ask("POST", f"/proposals/{dropped}/cancel", token=bob), 403, "proposer")
    ok(node.ask("POST", f"/api/v1/proposals/{dropped}/cancel", token=ann))
    no = ok(node.ask("POST", f"/api/v1/mgt/proposals/{bad}/reject", {"comment": "no"}, token=bob))
    assert [(step["event"], step["comment"]) for step in no["history"]] == [
        ("CREATED", ""), ("REJECTED", "no")]
    refused(node.ask("POST", f"/proposals/{bad}/approve", token=bob), 409, "REJECTED")
    pending = ok(node.ask("GET", "/proposals?status=pending&limit=1", token=ann))
    assert [each["id"] for each in pending["proposals"]] == [late]

    ok(node.ask("POST", f"/proposals/{good}/approve", token=bob))
    await_status(good, "EXECUTED")
    ok(node.ask("POST", f"/proposals/{late}/approve", token=bob))
    await_status(late, "FAILED")
    assert config.fetch().text == "n = 2"
    ok(config.ask("PATCH", "", {"approval_settings": None}))
    ok(by_ann.ask("POST", "/rollback", {"version_id": 1}))
