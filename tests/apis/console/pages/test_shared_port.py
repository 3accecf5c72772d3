"""The pages of Conflux and MemQuorum, and the routes that the console opens for them."""

import base64
import contextlib
import json
import os
import tempfile
from collections.abc import Iterator
from typing import Any

from playwright.sync_api import Browser, Locator, expect

from apis.console.cluster import MAX_WAIT_S, Cluster, running
from apis.console.desk import HOSTILE, Desk, Look
from apis.console.pages import conflux_editing
from apis.console.routes import ask
from harness.support.consul_api import Api
from harness.support.http_client import Response
from harness.support.server import SDK_OFFSET, free_port, wait_until

PLACE = "tenant=acme&app=shop&env=prod"
CONFIG = "/api/v1/configs/acme/shop/prod/db.txt"
MEMORY = "/api/v1/memory"


class Products:
    """A standalone node with both APIs. Requests go to their own port as the administrator."""

    def __init__(self, cluster: Cluster, port: int) -> None:
        self.cluster, self.port = cluster, port

    def do(self, method: str, path: str, body: Any = None) -> Any:
        shown = self.cluster.token
        answer = Api(self.port).call(method, path, body,
                                     {"Authorization": f"Bearer {shown}"} if shown else {})
        assert answer.status < 300, f"{method} {path}: {answer}"
        return answer.json

    def relayed(self, token: str, method: str, path: str, body: Any = None) -> Response:
        call = {"method": method, "target": path, "body": json.dumps(body) if body else ""}
        return ask(self.cluster.nodes[0], "call", call, token)

    def add_config(self, name: str, *contents: str) -> None:
        """Only the first version is released."""
        place = {"tenant": "acme", "app": "shop", "env": "prod"}
        made = self.do("POST", "/api/v1/mgt/configs",
                       {"namespace": place, "name": name, "content": contents[0]})
        for content in contents[1:]:
            self.do("POST", f"/api/v1/mgt/configs/{made['id']}/versions",
                    {"content": content, "description": content[:200]})

    def fetched(self, labels: str = "") -> int:
        return self.do("GET", f"/api/v1/fetch/config/acme/shop/prod/db.txt?format=json&{labels}")[
            "version_id"]

    def add_member(self, user: str, role: str, permissions: dict[str, str]) -> None:
        self.cluster.add_user(user, permissions)
        self.do("POST", f"/api/v1/tenants/acme/users/{user}/roles", {"role": role})


@contextlib.contextmanager
def products(is_guarded: bool, more: dict[str, object] | None = None) -> Iterator[Products]:
    port = free_port()
    settings = {"conflux.enabled": "true", "memquorum.enabled": "true", **(more or {}),
                "shared.http-port": port, "shared.grpc-port": port + SDK_OFFSET}
    with running(is_guarded, 1, settings) as cluster:
        yield Products(cluster, port)


def rows(desk: Desk, table: str) -> Locator:
    return desk.main.get_by_role("table", name=desk.t(table), exact=True).locator("tbody tr")


def versions_are_compared_and_released(desk: Desk, at: Products) -> None:
    desk.open("conflux")
    expect(desk.main).to_contain_text(desk.t("No configs match or are visible to you."))
    at.add_config("db.txt", "pool = 10\n", f"pool = 20\n{HOSTILE}\n")
    at.add_config("many.txt", *(f"n = {each}\n" for each in range(101)))
    desk.button("Refresh").click()
    expect(rows(desk, "Configs")).to_have_count(2)
    desk.field("Search").fill("DB.")
    expect(rows(desk, "Configs")).to_have_count(1)
    desk.inspect()
    desk.main.get_by_role("link", name="db.txt").click()

    newest = rows(desk, "Versions").first
    desk.button("Diff", newest).click()
    expect(desk.dialog.locator("del")).to_contain_text("pool = 10")
    desk.field("Compare with version", desk.dialog).select_option("0")
    desk.expect_text(desk.field("Content", desk.dialog), f"pool = 20\n{HOSTILE}\n")
    desk.button("Close", desk.dialog).click()
    desk.button("Publish", newest).click()
    expect(desk.dialog).to_contain_text("acme / shop / prod")
    expect(desk.dialog.locator("ins").first).to_contain_text("pool = 20")
    desk.enter({"Canary labels": "region"})
    desk.expect_refusal("Publish", "name=value")
    desk.enter({"Canary labels": "region=eu, tier=gold"})
    desk.inspect()
    assert f":{at.port}/api/v1/configs/" in desk.line("curl")
    desk.confirm("Publish")
    assert (at.fetched("region=eu&tier=gold"), at.fetched("region=eu")) == (2, 1)

    by_default = desk.t("This client gets version {id}, the default release.", id=1)
    by_rule = desk.t("This client gets version {id}, by the rule for {labels}.", id=2,
                     labels="region=eu, tier=gold")
    # Only the server knows that label names ignore case.
    for labels, said in (("region=eu", by_default), ("REGION=eu, tier=gold, x=y", by_rule)):
        desk.field("Labels of a client").fill(labels)
        desk.button("Find the version").click()
        expect(desk.main.get_by_role("status")).to_have_text(said)
    desk.inspect()

    # A rule that the page has not shown must not be lost.
    desk.button("Remove rule", desk.row("region=eu")).click()
    at.do("POST", f"{CONFIG}/publish",
          {"version_id": 2, "strategy": {"type": "canary", "canary_labels": {"dc": "b"}}})
    desk.expect_refusal("Remove rule", "revision")
    desk.button("Cancel", desk.dialog).click()
    expect(rows(desk, "Release rules")).to_have_count(3)
    desk.perform("Remove rule", "Remove rule", row="region=eu")
    expect(desk.main.get_by_role("status")).to_have_text(by_default)
    assert (at.fetched("region=eu&tier=gold"), at.fetched("dc=b")) == (1, 2)

    desk.open(f"conflux?{PLACE}&name=many.txt")
    expect(rows(desk, "Versions")).to_have_count(100)
    desk.button("Load more").click()
    expect(rows(desk, "Versions")).to_have_count(101)


def encrypted_content_is_shown_on_request(desk: Desk, at: Products) -> None:
    at.do("PUT", "/api/v1/tenants/acme/apps/shop/envs/prod/configs/secret.txt",
          {"content": "s3cret", "encryption": {"enabled": True, "kek_id": "file:main"}})
    desk.open(f"conflux?{PLACE}&name=secret.txt")
    expect(rows(desk, "Versions")).to_have_count(1)
    desk.button("Content").click()
    expect(desk.button("Show content", desk.dialog)).to_be_visible()
    expect(desk.field("Content", desk.dialog)).to_have_count(0)
    desk.button("Show content", desk.dialog).click()
    desk.expect_text(desk.field("Content", desk.dialog), "s3cret")
    desk.button("Close", desk.dialog).click()
    desk.button("Publish").click()
    expect(desk.button("Show content", desk.dialog)).to_be_visible()


def keys_are_set_and_deleted(desk: Desk, at: Products) -> None:
    user = "ann/1"
    at.do("POST", f"{MEMORY}/set", {"userId": user, "key": "cart:1", "value": "apples"})
    desk.open("memquorum")
    desk.field("User ID").fill(user)
    expect(desk.row("cart:1")).to_be_visible()
    desk.button("Set a key").click()
    expect(desk.dialog).to_contain_text(user)
    desk.enter({"Key": "k" * 1025, "Value": HOSTILE})
    desk.expect_refusal("Save", "1024")
    expect(desk.dialog.get_by_role("alert")).not_to_contain_text("{")
    desk.enter({"Key": HOSTILE})
    assert f":{at.port}{MEMORY}/" in desk.line("curl")
    desk.confirm("Save")
    desk.button("View", desk.row("onerror")).click()
    desk.expect_text(desk.field("Value", desk.dialog), HOSTILE)
    desk.inspect()
    desk.button("Edit", desk.dialog).click()
    desk.enter({"Value": "pears"})
    desk.confirm("Save")
    assert at.do("POST", f"{MEMORY}/get", {"userId": user, "key": HOSTILE})["value"] == "pears"
    desk.field("Key pattern").fill("cart:*")
    expect(rows(desk, "Keys")).to_have_count(1)
    desk.perform("Delete", "Delete")
    expect(rows(desk, "Keys")).to_have_count(0)
    assert at.do("POST", f"{MEMORY}/list", {"userId": user})["keys"] == [HOSTILE]
    desk.link("Shards").click()
    shards = at.do("GET", f"{MEMORY}/shards")["shards"]
    expect(rows(desk, "Shards")).to_have_count(len(shards))
    expect(rows(desk, "Shards").first).to_contain_text(shards[0]["leaderId"])
    desk.inspect()


def test_both_apis_without_accounts(browser: Browser) -> None:
    with tempfile.NamedTemporaryFile("wb", buffering=0) as keys:
        keys.write(b"main: " + base64.b64encode(os.urandom(32)))
        with (products(False, {"conflux.encryption.key-file": keys.name}) as at,
              Desk(browser, at.cluster, Look("zh", 390, "dark")) as desk):
            versions_are_compared_and_released(desk, at)
            encrypted_content_is_shown_on_request(desk, at)
            conflux_editing.a_config_is_created(desk, at)
            conflux_editing.a_copy_leads_to_an_edit_that_keeps_a_concurrent_one(desk, at)
            conflux_editing.an_edit_keeps_encryption_and_other_bytes(desk, at)
            conflux_editing.edits_wait_for_a_release_or_approval(desk, at)
            keys_are_set_and_deleted(desk, at)


def proposals_need_a_second_person(desk: Desk, at: Products, developer: str) -> None:
    at.do("PATCH", CONFIG, {"approval_settings": {"required": True}})
    desk.open(f"conflux?{PLACE}&name=db.txt")
    desk.button("Publish", rows(desk, "Versions").first).click()
    desk.enter({"Comment": "more connections"})
    desk.confirm("Request approval")
    desk.button("Approve", desk.row("more connections")).click()
    desk.expect_refusal("Approve", "proposer")
    desk.button("Cancel", desk.dialog).click()
    assert at.fetched() == 1
    for comment in ("unwanted", "outdated"):
        at.do("POST", f"{CONFIG}/publish", {"version_id": 1, "comment": comment})

    with desk.other(developer) as other:
        other.open("conflux/proposals")
        other.perform("Reject", "Reject", {"Comment": "not today"}, row="unwanted")
        other.button("Approve", other.row("more connections")).click()
        expect(other.dialog.locator("ins")).to_contain_text("pool = 20")
        other.confirm("Approve")
        wait_until(lambda: at.fetched() == 2, MAX_WAIT_S, "the proposal is executed")
        other.button("Approve", other.row("outdated")).click()
        expect(other.dialog).to_contain_text("so it will fail")
        other.confirm("Approve")
        expect(other.dialog).to_contain_text("The approved proposal was not released")
        other.button("Close", other.dialog).click()
        other.field("Status").select_option("any")
        expect(other.row("unwanted")).to_contain_text(f"Rejected{developer}: not today")
        expect(other.row("more connections")).to_contain_text("Executed")
        other.inspect()
    at.do("POST", f"{CONFIG}/publish", {"version_id": 1, "comment": "still open"})


def readers_see_no_buttons(desk: Desk, reader: str) -> None:
    with desk.other(reader) as other:
        other.open(f"conflux?{PLACE}&name=db.txt")
        expect(other.row("still open")).to_be_visible()
        expect(rows(other, "Versions")).to_have_count(2)
        other.settle()
        for label in ("Publish", "Remove rule", "Approve", "Edit", "New version"):
            expect(other.button(label)).to_have_count(0)
        other.open("memquorum?user=ann")
        expect(other.row("cart")).to_be_visible()
        other.settle()
        expect(other.button("Delete").or_(other.button("Set a key"))).to_have_count(0)
        other.field("User ID").fill("bob")
        expect(other.main).to_contain_text("You do not have permission")
        expect(other.row("cart")).to_have_count(0)


def the_relay_refuses_what_the_own_port_refuses(at: Products, reader: str) -> None:
    at.cluster.add_user("guest", {})
    guest, viewer = at.cluster.log_in("guest"), at.cluster.log_in(reader)
    proposal = "/api/v1/mgt/proposals/" + at.do(
        "GET", "/api/v1/mgt/proposals?status=PENDING")["proposals"][0]["id"]
    entry = {"userId": "ann", "key": "cart"}
    lists = [("GET", path, None)
             for path in ("/api/v1/mgt/configs", "/api/v1/mgt/proposals", f"{MEMORY}/shards")]
    reads = [*(("GET", CONFIG + end, None) for end in ("", "/versions", "/versions/1", "/resolve")),
             ("GET", proposal, None), ("GET", f"{MEMORY}/users/ann/keys", None),
             ("POST", f"{MEMORY}/get", entry)]
    changes = [("POST", f"{CONFIG}/publish", {"version_id": 1}),
               ("POST", f"{CONFIG}/versions", {"content": "x"}),
               ("POST", f"/api/v1/mgt/configs?{PLACE}", {"name": "new", "content": "x"}),
               ("PUT", f"{CONFIG}/releases", {"releases": []}),
               ("POST", f"{proposal}/approve", None), ("POST", f"{proposal}/reject", None),
               ("POST", f"{MEMORY}/set", {**entry, "value": "x"}),
               ("POST", f"{MEMORY}/delete", entry),
               ("POST", "/api/v1/_auth/check", {"user_id": "nacos", "tenant": "acme",
                                                "resource": "/tenants/acme/*", "action": "read"})]
    for token, calls, status in (("", lists + reads + changes, 401), (guest, reads + changes, 403),
                                 (viewer, changes, 403), (viewer, lists + reads, 200)):
        for call in calls:
            assert at.relayed(token, *call).status == status, f"{call} is not {status}"
    for call in lists[:2]:
        assert at.relayed(guest, *call).json["count"] == 0, call
    for method, path in (("DELETE", CONFIG), ("PUT", CONFIG), ("GET", "/api/v1/sa/tenants"),
                         ("GET", "/api/v1/tenants/acme/users"), ("POST", "/api/v1/login"),
                         ("GET", "/api/v1/_config/webhooks"), ("GET", "/actuator/loggers/ROOT"),
                         ("POST", "/api/v1/admin/transfer-leadership")):
        assert at.relayed(at.cluster.token, method, path).status == 404, path


def audit_and_quota_apply(at: Products, developer: str, reader: str) -> None:
    def recorded() -> set[tuple[str, str, str]]:
        lines = (at.cluster.nodes[0].data / "audit/audit.log").read_text().split("\n")[:-1]
        return {(one.get("user"), one.get("resource"), one["outcome"])
                for one in map(json.loads, lines)}
    config = "conflux/tenants/acme/apps/shop/envs/prod/configs/db.txt"
    wanted = {(developer, config, "ok"), (reader, config, "denied"),
              (reader, "memquorum:users:ann", "denied")}
    wait_until(lambda: wanted <= recorded(), MAX_WAIT_S, lambda: str(recorded()))
    at.do("PUT", "/api/v1/sa/tenants/acme/quotas", {"max_api_requests_per_minute": 1})
    # Three requests exceed the quota even if a new minute begins between them.
    assert 429 in [at.relayed(at.cluster.token, "GET", CONFIG).status for _ in range(3)]


def test_both_apis_with_accounts(browser: Browser) -> None:
    with products(True) as at, Desk(browser, at.cluster, Look()) as desk:
        at.add_config("db.txt", "pool = 10\n", "pool = 20\n")
        at.do("POST", f"{MEMORY}/set", {"userId": "ann", "key": "cart", "value": "apples"})
        at.add_member("dev", "developer", {})
        at.add_member("reader", "viewer", {"memquorum:users:ann": "r"})
        proposals_need_a_second_person(desk, at, "dev")
        readers_see_no_buttons(desk, "reader")
        the_relay_refuses_what_the_own_port_refuses(at, "reader")
        audit_and_quota_apply(at, "dev", "reader")


def test_an_address_of_their_own_is_not_bypassed() -> None:
    with products(False, {"shared.address": "127.0.0.2"}) as at:
        session = ask(at.cluster.nodes[0], "session", None, method="GET").json
        assert not session["ports"].keys() & {"conflux", "memquorum"}, session
        for path in ("/api/v1/mgt/configs", f"{MEMORY}/shards"):
            assert at.relayed("", "GET", path).status == 404, path
