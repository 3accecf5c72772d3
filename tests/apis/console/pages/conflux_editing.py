"""Creating and editing Conflux configs. These steps run on the nodes of test_shared_port.py."""

from typing import TYPE_CHECKING

from playwright.sync_api import expect

from apis.console.cluster import MAX_WAIT_S
from apis.console.desk import Desk
from harness.support.server import wait_until

if TYPE_CHECKING:
    from apis.console.pages.test_shared_port import Products

PAGE = "conflux?tenant=acme&app=shop&env=prod"
CONFIGS = "/api/v1/configs/acme/shop/prod"


def released(apis: Products, name: str, labels: str = "") -> str:
    path = f"/api/v1/fetch/config/acme/shop/prod/{name}?format=json&{labels}"
    return apis.do("GET", path)["content"]


def a_config_is_created(desk: Desk, apis: Products) -> None:
    desk.open(PAGE)
    desk.button("New config").click()
    expect(desk.dialog.locator(".production")).to_contain_text("acme / shop / prod")
    desk.enter({"Name": "db.txt", "Content": "size: 10\n"})
    desk.expect_refusal("Create and publish", "already exists")
    desk.enter({"Name": "pool.yml"})
    desk.dialog.get_by_text(desk.t("Add a schema")).click()
    schema = desk.dialog.get_by_label("JSON Schema")
    desk.overwrite(schema, '{"properties": {"size": {"maximum": 9}}}')
    desk.expect_refusal("Create and publish", "schema: at /size")
    desk.enter({"Content": "size: 1\n\n\nidle: 1\n"})
    desk.inspect()
    desk.confirm("Create and publish")
    expect(desk.page.get_by_role("heading", level=1)).to_have_text("pool.yml")
    assert released(apis, "pool.yml") == "size: 1\n\n\nidle: 1\n"


def a_copy_leads_to_an_edit_that_keeps_a_concurrent_one(desk: Desk, apis: Products) -> None:
    copy = {"tenant": "acme", "group": "shop.prod", "dataId": "pool.yml"}
    wait_until(
        lambda: apis.cluster.ask("GET", "/nacos/v1/cs/configs", copy)[0] == 200,
        MAX_WAIT_S,
        "a copy",
    )
    desk.open("configs?namespace=acme")
    desk.main.get_by_role("link", name="pool.yml").click()
    desk.link("Open the source").click()
    desk.button("Edit").first.click()
    desk.expect_refusal("Publish", desk.t("The content has not changed."))
    desk.enter({"Content": "size: 10\n\n\nidle: 1\n"})
    desk.expect_refusal("Publish", "schema: at /size")
    desk.enter({"Content": "size: 2\n\n\nidle: 1\n"})
    apis.do("POST", f"{CONFIGS}/pool.yml/publish", {"content": "size: 1\n\n\nidle: 2\n"})
    desk.button("Publish", desk.dialog).click()
    merged = "size: 2\n\n\nidle: 2\n"
    desk.expect_text(desk.field("Content", desk.dialog), merged)
    expect(desk.dialog.get_by_role("alert")).not_to_be_empty()
    desk.confirm("Publish")
    assert released(apis, "pool.yml") == merged

    desk.button("Edit").first.click()
    desk.enter({"Content": "size: 3\n", "Canary labels": "dc=b"})
    desk.confirm("Publish")
    desk.button("Edit", desk.row("dc=b")).click()
    desk.expect_text(desk.field("Content", desk.dialog), "size: 3\n")
    desk.enter({"Content": "size: 4\n"})
    desk.confirm("Publish")
    assert (released(apis, "pool.yml"), released(apis, "pool.yml", "dc=b")) == (
        merged,
        "size: 4\n",
    )


def an_edit_keeps_encryption_and_other_bytes(desk: Desk, apis: Products) -> None:
    path, secret = f"{CONFIGS}/secret.txt", "\ufeffs3cret\0\x1b\r\nend"
    apis.do("POST", f"{path}/publish", {"content": secret})
    apis.do("POST", f"{path}/versions", {"content": "plain", "encryption": False})
    desk.open(f"{PAGE}&name=secret.txt")
    desk.button("Edit").first.click()
    desk.button("Show content", desk.dialog).click()
    desk.field("Content", desk.dialog).press("Control+End")
    desk.page.keyboard.type("!")
    assert "s3cret" not in desk.line("curl") + desk.line("musterctl")
    desk.confirm("Publish")
    assert released(apis, "secret.txt") == f"{secret}!"
    assert apis.do("GET", path)["is_encrypted"]


def edits_wait_for_a_release_or_approval(desk: Desk, apis: Products) -> None:
    path = f"{CONFIGS}/guarded.txt"
    desk.open(PAGE)
    desk.button("New config").click()
    desk.enter({"Name": "guarded.txt", "Content": "first"})
    desk.field("Require approval for later releases", desk.dialog).check()
    desk.confirm("Create and publish")
    desk.perform("New version", "Save without publishing", {"Content": "second"})
    assert apis.do("GET", f"{path}/versions/2")["content"] == "second"
    desk.button("Edit").first.click()
    desk.enter({"Content": "third", "Description": "please review"})
    desk.confirm("Request approval")
    expect(desk.page.get_by_text(desk.t("The change is waiting for approval."))).to_be_visible()
    expect(desk.button("Approve", desk.row("please review"))).to_be_visible()
    assert released(apis, "guarded.txt") == "first"
    proposal = apis.do("GET", "/api/v1/mgt/proposals")["proposals"][0]
    apis.do("POST", f"/api/v1/mgt/proposals/{proposal['id']}/approve", {})
    wait_until(lambda: released(apis, "guarded.txt") == "third", MAX_WAIT_S, "the release")
