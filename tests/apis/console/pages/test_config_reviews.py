"""Clones, imports and restores show what they change, and write nothing else."""


from playwright.sync_api import expect

from apis.console.desk import Desk
from apis.console.pages.config_sets import box, expect_place
from apis.console.pages.configs import (
    CONFIG,
    NAMESPACE,
    choose_archive,
    expect_diff,
    expect_found,
    key_of,
    new_space,
    put,
    stored,
    visit,
)
from apis.console.variants import with_accounts, without_accounts
from harness.support.archives import zipped
from harness.support.assertions import in_parallel


def production_space(desk: Desk) -> str:
    space = desk.name("live")
    desk.cluster.api("POST", NAMESPACE, {"customNamespaceId": space, "namespaceName": space,
                                         "namespaceDesc": "[production]"})
    return space


def overwrite(desk: Desk) -> None:
    desk.field("If a config already exists", desk.dialog).select_option("OVERWRITE")


def review(desk: Desk, name: str) -> None:
    desk.field("Configs to review", desk.dialog).select_option(f"orders/{name}")


@without_accounts
def test_a_clone_writes_only_what_was_reviewed(desk: Desk) -> None:
    source, target = new_space(desk), production_space(desk)
    for name in ("db", "new", "same"):
        put(desk, key_of(source, name), f"{name}=1\n")
    put(desk, key_of(source, "sealed"), "SECRET", encryptedDataKey="SECRET-key")
    live = put(desk, key_of(target, "db"), "db=live\n", desc="primary")
    put(desk, key_of(target, "same"), "same=1\n")
    desk.open(f"configs?namespace={source}")
    expect_found(desk, ["db", "new", "same", "sealed"])
    desk.field("Select all").click()
    desk.button("Clone selected").click()
    desk.field("Target namespace", desk.dialog).select_option(target)
    overwrite(desk)
    expect_place(desk, f"{target} Production")
    expect(desk.dialog.locator(".sums .badge")).to_have_text(
        ["Will be overwritten: 1", "Will be created: 2", "Content stays the same: 1"])
    expect_diff(desk, ["db=live"], ["db=1"])
    expect(desk.dialog).to_contain_text("primary → (empty)")
    desk.inspect()
    review(desk, "sealed")
    expect(desk.button("Show content", desk.dialog)).to_be_visible()
    assert "SECRET" not in desk.page.content()
    for key, content in ((live, "db=theirs\n"), (key_of(source, "db"), "db=2\n")):
        put(desk, key, content)
        desk.expect_refusal("Clone", "Someone else has changed")
        assert stored(desk, key_of(target, "new")) is None
    expect_diff(desk, ["db=theirs"], ["db=2"])
    desk.confirm("Clone")
    assert stored(desk, live)["content"] == "db=2\n"
    assert stored(desk, key_of(target, "sealed"))["encryptedDataKey"] == "SECRET-key"


@without_accounts
def test_an_import_writes_only_what_was_reviewed(desk: Desk) -> None:
    space = production_space(desk)
    desk.open(f"configs?namespace={space}")
    desk.button("Import").click()
    overwrite(desk)
    # The first preview has no room for the last content.
    large = {f"orders/large-{number:02}": "x" * 90_000 for number in range(50)}
    choose_archive(desk, zipped({"orders/a": "1\n", **large, "orders/z": "last\n"}))
    review(desk, "z")
    expect_diff(desk, [], ["last"])
    choose_archive(desk, zipped({"orders/db": "db=1\n", "notes.txt": "x"}))
    expect_place(desk, f"{space} Production")
    expect_diff(desk, [], ["db=1"])
    expect(desk.field("Unrecognized files", desk.dialog)).to_have_text("notes.txt")
    key = put(desk, key_of(space, "db"), "db=theirs\n")
    desk.expect_refusal("Import", "Someone else has changed")
    assert stored(desk, key)["content"] == "db=theirs\n"
    expect_diff(desk, ["db=theirs"], ["db=1"])
    desk.confirm("Import")
    assert stored(desk, key)["content"] == "db=1\n"
    assert stored(desk, key_of(space, "z")) is None


@with_accounts
def test_a_preview_hides_what_a_writer_cannot_read(desk: Desk) -> None:
    space, user = new_space(desk), desk.name("deployer")
    desk.cluster.add_user(user, {f"{space}:orders:*": "w", f"{space}:mail:*": "r"})
    put(desk, key_of(space, "db"), "guess")
    with desk.other(user) as writer:
        writer.open(f"configs?namespace={space}")
        writer.button("Import").click()
        overwrite(writer)
        choose_archive(writer, zipped({"orders/db": "guess"}))
        expect(writer.dialog).to_contain_text("You are not allowed to read the current version.")
        expect(writer.dialog).to_contain_text("Will be overwritten: 1")
        choose_archive(writer, zipped({"vault/db": "guess"}))
        expect(writer.dialog).to_contain_text("no permission to write vault/db")


@without_accounts
def test_rollbacks_and_promotions_keep_later_changes(desk: Desk) -> None:
    key = key_of(production_space(desk), "flags")
    for version in ("old", "new"):
        put(desk, key, version, desc=version)
    visit(desk, "history", key)
    desk.button("Roll back to this").click()
    expect_place(desk, "Production")
    expect(desk.dialog).to_contain_text("new → old")
    put(desk, key, "new", desc="theirs")
    desk.expect_refusal("Roll back", "Someone else has changed")
    put(desk, key, "gray", tag="blue")
    visit(desk, "grays", key)
    desk.button("Promote").click()
    expect_place(desk, "Production")
    desk.confirm("Publish")
    put(desk, key, "their gray", tag="blue")
    desk.expect_refusal("Stop", "Someone else has changed")
    assert stored(desk, key)["desc"] == "theirs"
    assert len(desk.cluster.api("GET", f"{CONFIG}/gray/list", key)) == 1


@without_accounts
def test_configs_deleted_together_return_together(desk: Desk) -> None:
    space = production_space(desk)
    keys = [key_of(space, f"app-{number:02}") for number in range(61)]

    def listed() -> list[dict[str, str]]:
        return desk.cluster.api("GET", f"{CONFIG}/list", {"namespaceId": space})["pageItems"]

    in_parallel(lambda key: desk.cluster.api(
        "POST", CONFIG, {**key, "content": key["dataId"]}, node=0), keys, threads=8)
    before = listed()
    desk.cluster.api("DELETE", f"{CONFIG}/batchDelete",
                     {"ids": ",".join(row["id"] for row in before), "srcUser": "ann"})
    desk.cluster.api("DELETE", CONFIG, put(desk, key_of(space, "app-retired"), "x"))
    desk.open(f"configs/deleted?namespace={space}&dataId=APP")
    desk.button("Data ID").click()
    box(desk, "app-00").check()
    desk.button("Add those deleted at the same time").click()
    desk.button("Restore selected").click()
    expect_place(desk, f"{space} Production")
    expect(desk.dialog).to_contain_text("Will be created: 61")
    desk.field("Filter these configs", desk.dialog).fill("-42")
    expect_diff(desk, [], ["app-42"])
    put(desk, keys[7], "theirs")
    desk.expect_refusal("Restore", "Configs restored: 60 of 61.")
    expect(desk.field("Not restored", desk.dialog)).to_have_text(
        "orders/app-07: A config with this name already exists. Nothing was overwritten.")
    assert stored(desk, keys[7])["content"] == "theirs"
    desk.cluster.api("DELETE", CONFIG, keys[7])
    desk.confirm("Restore")
    expect_found(desk, ["app-retired"])
    assert {row["md5"] for row in listed()} == {row["md5"] for row in before}
