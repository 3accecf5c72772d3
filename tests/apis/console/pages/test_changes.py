"""Change requests, rollouts and masks, on one node with accounts and all three config APIs."""

import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser, Route, expect

from apis.apollo.shared import SETTINGS, Portal, path_of
from apis.changes.listeners import held_request
from apis.console.desk import HOSTILE, Desk, Look
from apis.console.pages.configs import edit, editor, key_of, new_space, put, says, stored, visit
from apis.console.pages.test_shared_port import Products, products
from harness.support.api_nodes import Node
from harness.support.http_client import fetch

APPROVAL = {"approval": {"role": "ann", "count": 1}}
MASKS = {"masks": ["*password*"]}
REQUESTED = "A policy requires a change request, so one was created."
# A user's note is not translated, even if the server writes the same words.
USERS_NOTE = "the result is empty"


@pytest.fixture(scope="module")
def apis() -> Iterator[Products]:
    with products(True, {**SETTINGS, "rollouts.sample-interval-ms": 100,
                         "webhooks.networks": "127.0.0.0/8"}) as started:
        started.cluster.add_user("ann", {})
        yield started


@pytest.fixture
def admin(browser: Browser, apis: Products) -> Iterator[Desk]:
    with Desk(browser, apis.cluster, Look()) as opened:
        yield opened


def muster(desk: Desk, method: str, path: str, body: Any, **query: str) -> Any:
    response = fetch(method, desk.cluster.nodes[0].url(f"/muster/v1/{path}", context=""), body,
                     query=query, token=desk.token, headers={"X-Consul-Token": desk.consul_token})
    assert response.status < 300, f"{method} {path}: {response}"
    return response.json


def set_policy(desk: Desk, api: str, scope: str, policy: Any) -> None:
    muster(desk, "PUT", "policies/policy", policy, api=api, scope=scope)


def expect_state(desk: Desk, label: str) -> None:
    expect(desk.main.get_by_role("status").locator(".badge").first).to_have_text(desk.t(label))


def expect_buttons(desk: Desk, *labels: str) -> None:
    expect(desk.main.locator(".head button")).to_have_text([desk.t(label) for label in labels])


def request(desk: Desk, confirm: str, caution: str = "Confirm again to create it") -> None:
    desk.expect_refusal(confirm, caution)
    desk.field("Note for the reviewers", desk.dialog).fill("for a reason")
    desk.confirm(confirm)
    expect_requested(desk)
    expect(desk.main.get_by_role("status")).to_contain_text("for a reason")


def expect_requested(desk: Desk) -> None:
    expect(says(desk, REQUESTED).last).to_be_visible()
    expect_state(desk, "In review")
    assert says(desk, "Published.").count() + says(desk, "Deleted.").count() == 0


def approve_as_ann(desk: Desk) -> None:
    """Approves the change whose page is open."""
    path = f"/muster/v1/changes/{desk.page.url.rpartition('/')[2]}/approve"
    response = fetch("POST", desk.cluster.nodes[0].url(path, context=""),
                     token=desk.cluster.log_in("ann"))
    assert response.status < 300, response


def expect_masked(desk: Desk, line: str) -> None:
    expect(desk.page.locator(".cm-content").filter(has_text=line)).to_be_visible()
    assert "s3cret" not in desk.page.locator("body").inner_text()


def test_a_publish_is_requested_approved_and_reverted(admin: Desk) -> None:
    space = new_space(admin)
    key = put(admin, key_of(space, "app.yml"), "size: 1\n", desc="kept")
    set_policy(admin, "nacos", space, APPROVAL)
    edit(admin, key, "size: 2\n")
    admin.field("Description").fill("not part of a change")
    admin.button("Review and publish").click()
    request(admin, "Publish", "cannot include the description")
    expect_buttons(admin, "Cancel the change")
    assert stored(admin, key)["content"] == "size: 1\n"

    with Desk(admin.browser, admin.cluster, Look("zh", 390, "dark"), "ann") as ann:
        ann.open("changes")
        expect(ann.row(space)).to_contain_text(ann.t("For your review"))
        ann.inspect()
        ann.row(space).get_by_role("link").click()
        expect(ann.main.locator("ins")).to_have_text("size: 2")
        expect_buttons(ann, "Approve", "Reject")
        ann.perform("Approve", "Approve", {"Note": HOSTILE})
        expect(ann.row(ann.t("Approved"))).to_contain_text(HOSTILE)
        ann.inspect()
    expect_state(admin, "Completed")
    assert [stored(admin, key)[name] for name in ("content", "desc")] == ["size: 2\n", "kept"]
    admin.perform("Revert", "Revert")
    admin.main.get_by_role("link", name=re.compile("^Reverts")).click()
    expect(admin.main.get_by_role("link", name=re.compile("^Reverted by"))).to_be_visible()
    assert stored(admin, key)["content"] == "size: 1\n"

    visit(admin, "edit", key)
    admin.button("Delete").click()
    request(admin, "Delete")
    admin.perform("Cancel the change", "Cancel the change")
    expect_state(admin, "Canceled")
    visit(admin, "history", key)
    admin.button("Roll back to this").first.click()
    request(admin, "Roll back")
    admin.open(f"configs/new?namespace={space}")
    admin.field("Data ID").fill("new.yml")
    admin.overwrite(editor(admin), "size:\t3\n")
    admin.button("Review and publish").click()
    admin.expect_refusal("Publish", "Confirm again to create it")
    hazard = re.compile("Clients may misread this content.*tab")
    expect(admin.dialog).to_contain_text(hazard)
    admin.confirm("Publish")
    expect_requested(admin)
    # After a reload, the page knows only what an approver gets from the server.
    admin.page.reload()
    expect(admin.main).to_contain_text(hazard)
    admin.link("Changes").click()
    expect(admin.row(space)).to_have_count(2)
    admin.field("Show ended changes").check()
    expect(admin.row(space)).to_have_count(5)


def test_gray_releases_are_requested(admin: Desk) -> None:
    space = new_space(admin)
    key = put(admin, key_of(space, "app.yml"), "size: 1\n")
    put(admin, key, "size: 2\n", tag="blue")
    set_policy(admin, "nacos", space, APPROVAL)
    visit(admin, "gray", key)
    admin.field("Rule").fill("127.0.0.2,127.0.0.3")
    admin.overwrite(editor(admin), "size: 3\n")
    admin.button("Review and publish").click()
    request(admin, "Publish")
    expect(admin.main).to_contain_text("127.0.0.2,127.0.0.3")
    visit(admin, "grays", key)
    admin.button("Stop").click()
    request(admin, "Stop")
    expect(admin.main).to_contain_text("gray version tag_blue · Deletion")


def test_a_rollout_is_followed_and_steered(admin: Desk) -> None:
    space = new_space(admin)
    key = put(admin, key_of(space, "app.yml"), "size: 1\n")
    stages = [{"percent": 50, "bakeSeconds": 1}, {"percent": 100, "bakeSeconds": 3600}]
    set_policy(admin, "nacos", space, {"rollout": {"stages": stages, "timedOnly": True}})
    edit(admin, key, "size: 2\n")
    admin.button("Review and publish").click()
    admin.expect_refusal("Publish", "Confirm again to create it")
    admin.inspect()
    admin.confirm("Publish")
    expect(admin.row("2. 100%")).to_contain_text("Current")
    expect(admin.main).to_contain_text("It goes on without clients or instances.")
    expect(admin.main).to_contain_text(re.compile(r"0:00:0[1-9] / 1:00:00"))
    expect_buttons(admin, "Promote the stage", "Pause", "Abort")
    admin.inspect()
    admin.perform("Pause", "Pause", {"Note": USERS_NOTE})
    expect(admin.row(USERS_NOTE)).to_contain_text("Paused")
    admin.open("overview")
    admin.link("Show the change").click()
    admin.perform("Resume", "Resume")
    expect_state(admin, "Rolling out")
    admin.cluster.add_user("rita", {f"{space}:*:*": "r"})
    with Desk(admin.browser, admin.cluster, Look("zh"), "rita") as reader:
        reader.page.goto(admin.page.url)
        expect_state(reader, "Rolling out")
        expect_buttons(reader)
        expect(reader.main).to_contain_text(reader.t(
            "stage {stage} ({text}) has {count} of {total} clients",
            stage=1, text="50%", count=0, total=0))
        expect(reader.row(USERS_NOTE)).to_be_visible()
        admin.perform("Abort", "Abort", {"Note": "emergency: too slow"})
        expect(reader.row("emergency: too slow")).to_be_visible()
    expect(admin.row("too slow")).to_contain_text("Rolled back")
    expect_buttons(admin)
    assert stored(admin, key)["content"] == "size: 1\n"


def test_a_sample_shows_health_and_queries(browser: Browser, apis: Products) -> None:
    """The sample is fixed, because real ones need clients with instances, and Prometheus."""
    with Desk(browser, apis.cluster, Look("en", 390, "dark")) as desk:
        space = new_space(desk)
        put(desk, key_of(space, "app.yml"), "size: 1\n")
        plan = {"stages": [{"percent": 100, "bakeSeconds": 600}], "timedOnly": True}
        made = muster(desk, "POST", "changes", {"content": "size: 2\n", "rollout": plan},
                      api="nacos", scope=space, config="orders/app.yml")
        change = muster(desk, "GET", f"changes/{made['id']}", None) | {"stage": 1}
        change["rollout"]["stages"][0] |= {"selected": 12, "of": 40}
        change["rollout"]["checks"] = [{"query": HOSTILE, "max": 0.01, "result": "0.25"}]
        change["rollout"]["evidence"] = {
            "selected": 12, "selectedBad": 2, "control": 28, "controlBad": 0, "roster": 12,
            "fetched": 9, "bakedSeconds": 75, "waitsFor": "a query", "badClients": ["127.0.0.7"],
            "departedClients": ["127.0.0.8"], "serviceCount": 3, "services": [{
                "name": HOSTILE, "selected": 5, "selectedBad": 2, "control": 7, "controlBad": 0,
                "left": 1, "isProgram": True, "isTested": False, "isConcerned": True, "history": [
                    {"time": change["created"], "selectedGood": 5 - bad, "controlGood": 7,
                     "bad": bad} for bad in range(3)]}]}
        answer = json.dumps({"call": 0, "status": 200, "body": json.dumps(change)})
        desk.page.route("**/ui/api/watch",
                        lambda route: route.fulfill(body=f"event: answer\ndata: {answer}\n\n"))
        desk.open(f"changes/{made['id']}")
        for words in ("12 of 40", "0:01:15 / 0:10:00", "9 of 12", "12 (2 unhealthy)", "127.0.0.7",
                      "28 (0 unhealthy)", "Waiting: a query", "0.01", "0.25", "and 2 more",
                      "127.0.0.8"):
            expect(desk.main).to_contain_text(words)
        expect(desk.row("Cause").locator(".badge")).to_have_text(["Program", "Cause"])
        expect(desk.row("Cause")).to_contain_text("5 (2 unhealthy)")
        expect(desk.row("Cause").get_by_role("img")).to_have_accessible_name(
            re.compile("3 with the change, 7 without it, 2 unhealthy$"))
        desk.inspect()


def test_a_configs_pages_show_its_changes(admin: Desk) -> None:
    space = new_space(admin)
    key = put(admin, key_of(space, "app.yml"), "size: 1\n")
    plan = {"stages": [{"percent": 100, "bakeSeconds": 3600}], "timedOnly": True}
    set_policy(admin, "nacos", space, {**APPROVAL, "rollout": plan})
    change = muster(admin, "POST", "changes", {"content": "size: 2\n", "note": HOSTILE},
                    api="nacos", scope=space, config="orders/app.yml")["id"]
    visit(admin, "edit", key)
    expect(admin.main).to_contain_text("A policy protects this config")
    expect(admin.main).to_contain_text("A change by nacos is waiting for review.")
    admin.inspect()
    admin.open("overview")
    admin.main.get_by_role("link", name=f"{space} · orders/app.yml").wait_for()
    admin.inspect()
    with Desk(admin.browser, admin.cluster, Look("zh", 1280, "light"), "ann") as ann:
        ann.open(f"changes/{change}")
        ann.perform("Approve", "Approve")
        expect(ann.main.locator(".head button")).to_have_count(3)
        node = admin.cluster.nodes[0]
        md5 = hashlib.md5(b"size: 2\n").hexdigest()
        with held_request(node.host, node.port, "/nacos/v1/cs/configs/listener",
                          {"accessToken": admin.token, "Long-Pulling-Timeout": "60000"},
                          {"Listening-Configs": f"app.yml\2orders\2{md5}\2{space}\1"}):
            visit(admin, "listeners", key)
            expect(admin.row("127.0.0.1")).to_contain_text("The new versionThe rollout has")
            expect(admin.main).to_contain_text("A change is being rolled out, in stage 1 of 1.")
            admin.inspect()
        ann.perform("Promote the stage", "Promote the stage")
        expect_state(ann, "Completed")
    visit(admin, "history", key)
    expect(admin.row(HOSTILE)).to_contain_text("ann")
    admin.inspect()


def test_policies_and_webhooks_are_managed(admin: Desk) -> None:
    space = new_space(admin)
    admin.open("changes")
    admin.link("Policies").click()
    admin.perform("New policy", "Save", {"Scope": space})
    expect(admin.row(space)).to_contain_text("Approvals from reviewers: 1")
    admin.inspect()
    admin.row(space).get_by_role("button", name="Edit").click()
    set_policy(admin, "nacos", space, MASKS)
    admin.expect_refusal("Save", "Someone else may have changed this first.")
    admin.page.keyboard.press("Escape")
    admin.row(space).get_by_role("button", name="Delete").click()
    admin.confirm("Delete")
    expect(admin.row(space)).to_have_count(0)

    admin.link("Webhooks").click()
    admin.button("New webhook").click()
    admin.field("Name", admin.dialog).fill("ops")
    admin.field("URL", admin.dialog).fill("http://127.0.0.1:9/hook")
    admin.field("Event filter", admin.dialog).fill("service.*")
    admin.dialog.get_by_role("button", name="Create").click()
    expect(admin.dialog).to_contain_text("whsec_")
    admin.dialog.get_by_role("button", name="Close").click()
    expect(admin.row("ops")).to_contain_text("service.*")
    admin.inspect()
    admin.perform("Delete", "Delete")
    expect(says(admin, "No webhooks found.")).to_be_visible()


def test_nacos_secrets_are_masked_until_revealed(admin: Desk) -> None:
    space = new_space(admin)
    key = put(admin, key_of(space, "db.yml"), "password: s3cret-1\n")
    put(admin, key, "password: s3cret-2\n")
    set_policy(admin, "nacos", space, MASKS | APPROVAL)
    visit(admin, "history", key)
    admin.button("Compare").first.click()
    expect_masked(admin, "(changed)")

    def fail_masks(route: Route) -> None:
        if "/masks" in (route.request.post_data or ""):
            route.fulfill(status=503, body="no leader")
        else:
            route.fallback()

    admin.page.route("**/ui/api/call", fail_masks)
    visit(admin, "edit", key)
    expect(admin.main).to_contain_text("no leader")
    assert "s3cret" not in admin.page.content()
    admin.page.unroute("**/ui/api/call", fail_masks)
    admin.button("Refresh").click()
    expect_masked(admin, "password: <masked")
    admin.inspect()
    with admin.page.expect_request(lambda sent: "/masks/reveal" in (sent.post_data or "")):
        admin.button("Reveal and edit").click()
    admin.expect_text(editor(admin), "password: s3cret-2\n")
    admin.overwrite(editor(admin), "password: s3cret-3\n")
    admin.button("Review and publish").click()
    request(admin, "Publish")
    expect_masked(admin, "(changed)")
    admin.button("Reveal").click()
    expect(admin.main.locator("ins")).to_have_text("password: s3cret-3")

    admin.open(f"kv/key?key=nacos/{space}/orders/db.yml")
    expect_masked(admin, "password: <masked")
    admin.button("Edit").click()
    admin.button("Reveal and edit", admin.dialog).click()
    admin.enter({"Value": "password: s3cret-4\n"})
    request(admin, "Save")


def test_an_apollo_release_is_masked_and_requested(admin: Desk, apis: Products) -> None:
    portal = Portal(Node(apis.cluster.nodes[0], apis.port, 0))
    app = portal.new_app()
    portal.release(path_of(app), {"db.password": "s3cret", "size": "1"})
    set_policy(admin, "apollo", f"DEV/{app}", MASKS | APPROVAL)
    portal.put(path_of(app), {"size": "2"})
    for sub in ("history", "client", "items"):
        admin.open(f"apollo/{sub}?app={app}&env=DEV")
        expect(admin.main.get_by_role("button", name="Reveal")).to_be_visible()
        expect_masked(admin, "db.password = ")
    admin.button("Edit as text").click()
    admin.button("Reveal and edit", admin.dialog).click()
    admin.expect_text(admin.field("Content", admin.dialog), "db.password = s3cret\nsize = 2")
    admin.button("Cancel", admin.dialog).click()
    expect(admin.row("db.password")).to_contain_text("s3cret")
    admin.perform("Publish", "Publish", {"Release comment": "a larger pool"})
    expect_requested(admin)
    expect(admin.main.get_by_role("status")).to_contain_text("a larger pool")


def test_apollo_rollbacks_and_merges_are_requested(admin: Desk, apis: Products) -> None:
    portal = Portal(Node(apis.cluster.nodes[0], apis.port, 0))
    app = portal.new_app()
    for size in "123":
        portal.release(path_of(app), {"size": size})
    admin.open(f"apollo/gray?app={app}&env=DEV")
    admin.perform("Create gray branch", "Create")
    admin.perform("Override", "Save", {"Value": "4"}, row="size")
    admin.perform("Publish", "Publish")
    admin.page.reload()
    set_policy(admin, "apollo", f"DEV/{app}", APPROVAL)
    admin.perform("Merge and publish", "Merge and publish")
    expect_requested(admin)
    expect(admin.main.locator("ins")).to_have_text("size = 4")
    admin.open(f"apollo/gray?app={app}&env=DEV")
    admin.button("Abandon branch").click()
    request(admin, "Abandon branch")
    admin.open(f"apollo/releases?app={app}&env=DEV")
    expect(admin.main).to_contain_text("A policy protects this config")
    expect(admin.link("Show the change")).to_have_count(2)
    admin.button("Roll back to this").last.click()
    request(admin, "Roll back")
    expect(admin.main.locator("ins")).to_have_text("size = 1")
    approve_as_ann(admin)
    admin.open(f"apollo/releases?app={app}&env=DEV")
    expect(admin.row("for a reason")).to_contain_text("ann")


def test_a_conflux_proposal_links_to_its_change(admin: Desk, apis: Products) -> None:
    apis.add_config("db.yml", "password: s3cret\n")
    set_policy(admin, "conflux", "acme", MASKS | APPROVAL)
    admin.open("conflux?tenant=acme&app=shop&env=prod&name=db.yml")
    expect(admin.main).to_contain_text("A policy protects this config")
    admin.button("Content").click()
    expect_masked(admin, "password: <masked")
    admin.button("Close", admin.dialog).click()
    admin.button("Edit").first.click()
    admin.button("Reveal and edit", admin.dialog).click()
    admin.enter({"Content": "password: s3cret\nsize: 2\nname:\tshop\n"})
    admin.button("Publish", admin.dialog).click()
    expect(admin.dialog).to_contain_text(re.compile("Clients may misread this content.*tab"))
    admin.button("Close", admin.dialog).click()
    expect(admin.main).to_contain_text("A change by nacos is waiting for review.")
    admin.main.get_by_role("link", name="Open the requested change").click()
    expect_state(admin, "In review")
    expect_masked(admin, "size: 2")
    approve_as_ann(admin)
    admin.open("conflux?tenant=acme&app=shop&env=prod&name=db.yml")
    expect(admin.main.get_by_role("table", name="Completed change requests")).to_contain_text("ann")
    admin.open("conflux?tenant=acme&app=shop&env=prod")
    admin.button("New config").click()
    admin.enter({"Name": "new.yml", "Content": "size: 3\n"})
    request(admin, "Create and publish")
    expect(admin.main.locator("ins").first).to_have_text("size: 3")
