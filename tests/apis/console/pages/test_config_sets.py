"""Many configs at once: selecting, sorting, comparing, and restoring deleted ones."""

import contextlib
import hashlib
import zipfile
from typing import Any

from playwright.sync_api import expect

from apis.console.desk import Desk
from apis.console.pages.config_sets import box, expect_place
from apis.console.pages.configs import (
    CONFIG,
    NAMESPACE,
    branch,
    editor,
    expect_diff,
    expect_found,
    key_of,
    listening,
    new_space,
    put,
    says,
    stored,
    visit,
)
from apis.console.variants import daily_task, with_accounts, without_accounts
from harness.support.assertions import in_parallel
from harness.support.grpc_pushes import PushedConnection

DELETED = "/nacos/v3/console/cs/history/deleted"


@daily_task(language_with_accounts="en")
def test_sorts_selects_clones_and_deletes(desk: Desk) -> None:
    source, target = new_space(desk, "Staging"), new_space(desk)
    for name in ("app-10", "zone", "app-9"):
        put(desk, key_of(source, name), name)
    put(desk, key_of(target, "zone"), "mine")
    desk.open(f"configs?namespace={source}")
    expect(branch(desk, source)).to_be_in_viewport()
    for order in (["app-10", "zone", "app-9"], ["app-9", "app-10", "zone"]):
        expect_found(desk, order)
        desk.button("Data ID").click()
    expect_found(desk, ["zone", "app-10", "app-9"])
    box(desk, "zone").check()
    # New data keeps both the order and the selection.
    put(desk, key_of(source, "mail"), "mail")
    expect_found(desk, ["zone", "mail", "app-10", "app-9"])
    box(desk, "app-9").check()
    desk.inspect()
    desk.button("Export selected").click()
    with desk.page.expect_download() as saved:
        desk.confirm("Export")
    with zipfile.ZipFile(saved.value.path()) as packed:
        assert {*packed.namelist()} == {".metadata.yml", "orders/zone", "orders/app-9"}

    desk.button("Clone selected").click()
    desk.field("Target namespace", desk.dialog).select_option(target)
    desk.expect_refusal("Clone", "orders/zone")
    desk.field("If a config already exists", desk.dialog).select_option("SKIP")
    desk.confirm("Clone")
    assert [stored(desk, key_of(target, name))["content"] for name in ("app-9", "zone")] == [
        "app-9", "mine"]

    desk.field("Select all").check()
    box(desk, "mail").uncheck()
    desk.button("Delete selected").click()
    expect_place(desk, f"Staging ({source})")
    desk.confirm("Delete")
    expect_found(desk, ["mail"])
    desk.open("configs")
    expect(branch(desk, source)).to_have_attribute("aria-current", "true")


@without_accounts
def test_finds_and_restores_a_deleted_config(desk: Desk) -> None:
    space = new_space(desk)
    key = put(desk, key_of(space, "shop.yml"), "a: 1", desc="kept")
    for one in (key_of(space, "old", "mail"), key_of(space, "back")):
        desk.cluster.api("DELETE", CONFIG, put(desk, one, "x"))
    put(desk, key_of(space, "back"), "again")
    put(desk, key_of(space, "only-gray"), "x", tag="blue")
    desk.open(f"configs?namespace={space}")
    desk.button("Delete", desk.row("shop.yml")).click()
    expect_place(desk, space)
    desk.confirm("Delete")
    desk.link("Deleted configs").click()
    expect_found(desk, ["shop.yml", "old"])
    desk.button("Data ID").click()
    expect_found(desk, ["old", "shop.yml"])
    desk.inspect()
    desk.field("Data ID").fill("shop")
    expect_found(desk, ["shop.yml"])
    desk.button("Restore").click()
    expect_place(desk, space)
    expect_diff(desk, [], ["a: 1"])
    desk.confirm("Restore")
    expect_found(desk, [])
    now = stored(desk, key)
    assert (now["content"], now["desc"]) == ("a: 1", "kept"), now
    visit(desk, "history", key)
    expect(desk.row("Config restored")).to_contain_text("In effect")


@without_accounts
def test_compares_two_namespaces(desk: Desk) -> None:
    here, there = new_space(desk), desk.name("live")
    desk.cluster.api("POST", NAMESPACE, {"customNamespaceId": there, "namespaceName": there,
                                         "namespaceDesc": "[production]"})
    for space, contents in ((here, {"same": "s", "new": "n", "pool": "size=1\n"}),
                            (there, {"same": "s", "old": "o", "pool": "size=9\n"})):
        for name, content in contents.items():
            put(desk, key_of(space, name), content)
    desk.open(f"configs?namespace={here}")
    desk.link("Compare namespaces").click()
    desk.field("Compare with").select_option(there)
    expect(desk.main.locator("td .badge")).to_have_text([
        "Different", f"Only in {here}", f"Only in {there}", "Identical"])
    expect_found(desk, ["pool", "new", "old", "same"])
    desk.inspect()
    desk.button("Clone", desk.row("new")).click()
    expect(desk.dialog.locator("[name=target] :checked")).to_have_text(f"{there} · Production")
    desk.confirm("Clone")
    expect(desk.main).to_contain_text("Identical: 2")
    desk.button("Compare", desk.row("pool")).click()
    expect_diff(desk, ["size=1"], ["size=9"])
    visit(desk, "edit", key_of(there, "old"))
    desk.button("Compare").click()
    desk.field("Compare with", desk.dialog).select_option(here)
    expect(desk.dialog).to_contain_text(f"This config does not exist in {here}.")
    expect_diff(desk, ["o"], [])


@without_accounts
def test_shows_how_far_a_publish_has_reached(desk: Desk) -> None:
    key = put(desk, key_of(new_space(desk), "flags"), "old")
    node = desk.cluster.nodes[-1]

    def expect_reach(current: int, total: int) -> None:
        expect(says(desk, "Listeners that are up to date: {current} of {total}",
                    current=current, total=total)).to_be_visible()

    with contextlib.closing(PushedConnection(node.host, node.sdk_port)) as sdk:
        def report(content: str) -> None:
            sdk.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
                {"tenant": key["namespaceId"], "group": "orders", "dataId": "flags",
                 "md5": hashlib.md5(content.encode()).hexdigest()}]})

        report("old")
        visit(desk, "edit", key)
        expect_reach(1, 1)
        put(desk, key, "new")
        desk.expect_text(editor(desk), "new")
        with listening(desk, key, "127.0.0.2", "new"):
            expect_reach(1, 2)
            expect(desk.main.locator(".reach-bar span")).to_have_class(["good", "bad"])
            desk.inspect()
            report("new")
            expect_reach(2, 2)


def deleted(desk: Desk, token: str, **query: str) -> Any:
    return desk.cluster.api("GET", DELETED, query, {"Authorization": f"Bearer {token}"}, node=0)


@with_accounts
def test_a_user_sees_only_what_is_permitted(desk: Desk) -> None:
    here, there, user = new_space(desk), new_space(desk), desk.name("partial")
    desk.cluster.add_user(user, {f"{here}:*:*": "r", f"{there}:orders:config/app*": "rw"})
    for name in ("app", "db"):
        for space in (here, there):
            put(desk, key_of(space, name), "x")
        desk.cluster.api("DELETE", CONFIG, put(desk, key_of(there, f"{name}-gone"), "x"))
    with desk.other(user) as other:
        # `db` exists in both, and must not appear as missing.
        other.open(f"configs/compare?namespace={here}&with={there}")
        expect_found(other, ["app"])
        expect(other.main).to_contain_text("Only configs that you can read")
        other.open(f"configs/deleted?namespace={there}")
        expect_found(other, ["app-gone"])
        other.open(f"configs?namespace={here}")
        box(other, "app").check()
        expect(other.button("Clone selected")).to_be_visible()
        expect(other.button("Delete selected")).to_be_hidden()
    assert len(deleted(desk, desk.token, namespaceId=there)["items"]) == 2
    status, _ = desk.cluster.ask("GET", DELETED, {"namespaceId": there}, {"Authorization": ""})
    assert status in (401, 403), status


@without_accounts
def test_long_histories_hide_no_deleted_config(desk: Desk) -> None:
    """The history takes more than one portion to scan, and the list has a limit."""
    space = new_space(desk)

    def publish(number: int) -> None:
        key = key_of(space, f"gone-{number:03}" if number < 201 else "busy")
        # One portion has 4 MiB.
        content = f"{number} " + "x" * (60_000 if number >= 201 else 0)
        desk.cluster.api("POST", CONFIG, {**key, "content": content}, node=0)

    in_parallel(publish, range(290), threads=8)
    desk.open(f"configs?namespace={space}&dataId=gone")
    expect(desk.row("gone-").first).to_be_visible()
    # The table has loaded only the first page.
    desk.field("Select all").click()
    expect(desk.main).to_contain_text("Selected: 201")
    desk.perform("Delete selected", "Delete")
    expect_found(desk, [])
    found = deleted(desk, "", namespaceId=space)
    assert (len(found["items"]), found["isComplete"]) == (200, False), found["isComplete"]
    desk.link("Deleted configs").click()
    expect(desk.main).to_contain_text("Rows: 201")
    found = deleted(desk, "", namespaceId=space, groupName="orders", dataId="*-20*")
    assert ([one["dataId"] for one in found["items"]], found["isComplete"]) == (["gone-200"], True)
