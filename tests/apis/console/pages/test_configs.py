"""Configs: what people do with them every day, and what must not happen to a content."""

import contextlib
import hashlib
import tempfile
from pathlib import Path

from playwright.sync_api import Route, expect

from apis.console.desk import HOSTILE, Desk
from apis.console.pages.configs import (
    CONFIG,
    NAMESPACE,
    branch,
    choose_archive,
    edit,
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
from harness.support.archives import zipped
from harness.support.grpc_pushes import PushedConnection

SHOP = "# the shop\nserver:\n  port: 8080\n  name: 'shop'\nretries: 3\n"


# -- every day ------------------------------------------------------------------------------------

@daily_task(language_with_accounts="zh")
def test_finds_a_config_and_publishes_a_change(desk: Desk) -> None:
    space = new_space(desk)
    key = put(desk, key_of(space, "shop.yml"), SHOP, type="yaml", desc="The shop", use="sales")
    put(desk, key_of(space, "mail.yml"), "a: 1")
    put(desk, key_of(space, "shop.json", "billing"), "{}")
    desk.open("configs")
    branch(desk, space).click()
    expect(branch(desk, "orders")).to_have_text("orders 2")
    branch(desk, "orders").click()
    desk.field("Data ID").fill("shop")
    expect_found(desk, ["shop.yml"])
    desk.inspect()
    desk.main.get_by_role("link", name="shop.yml").click()
    desk.overwrite(editor(desk), SHOP + "retries: 5\n")
    expect(says(desk, "Syntax error in line {line}: {cause}", line=6,
                cause="duplicate key")).to_be_visible()
    changed = SHOP.replace("8080", "9090")
    desk.overwrite(editor(desk), changed)
    expect(editor(desk).locator(".value")).to_have_text(["9090", "3"])
    desk.button("Review and publish").click()
    expect(desk.dialog).to_contain_text(desk.t("The syntax is valid."))
    expect(desk.dialog.locator(".place")).to_contain_text(space)
    expect_diff(desk, ["  port: 8080"], ["  port: 9090"])
    desk.inspect()
    desk.confirm("Publish")
    now = stored(desk, key)
    assert [now[name] for name in ("content", "type", "desc", "use")] == [
        changed, "yaml", "The shop", "sales"], now
    expect(desk.button("Review and publish")).to_be_hidden()


@daily_task(language_with_accounts="en")
def test_rolls_back_from_the_history(desk: Desk) -> None:
    key = key_of("public", desk.name("pool"))
    for size in (1, 2, 3):
        put(desk, key, f"size={size}\n", desc=f"of {size}")
    visit(desk, "history", key)
    changes = desk.row(desk.t("Updated"))
    expect(changes).to_have_count(2)
    desk.inspect()
    desk.button("Compare", changes.last).click()
    expect_diff(desk, ["size=1"], ["size=2"])
    desk.button("Close", desk.dialog).click()
    expect(changes.first).to_contain_text(desk.t("In effect"))
    desk.button("Roll back to this", changes.last).click()
    expect(desk.dialog.locator(".place")).to_contain_text("public")
    expect_diff(desk, ["size=3"], ["size=2"])
    desk.confirm("Roll back")
    now = stored(desk, key)
    assert (now["content"], now["desc"]) == ("size=2\n", "of 2"), now
    expect(desk.main.locator(".when .badge")).to_have_text(
        [desk.t(kind) for kind in ("Rollback", "Updated", "Updated", "First published")])
    desk.button("Compare", changes.last).click()
    desk.button("Undo this change", desk.dialog).click()
    expect_diff(desk, ["size=2"], ["size=1"])
    desk.confirm_without_a_response("Roll back")
    desk.confirm("Roll back")
    assert stored(desk, key)["content"] == "size=1\n"


@daily_task(language_with_accounts="zh")
def test_releases_gray_and_sees_who_gets_what(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("flags")), "new=off\n")
    visit(desk, "grays", key)
    desk.link("New gray release").click()
    desk.field("Rule").fill("127.0.0.2")
    desk.overwrite(editor(desk), "new=on\n")
    desk.button("Review and publish").click()
    expect_diff(desk, ["new=off"], ["new=on"])
    desk.confirm("Publish")
    expect(desk.row("1. beta")).to_contain_text("127.0.0.2")
    with listening(desk, key, "127.0.0.2", "new=on\n"), \
            listening(desk, key, "127.0.0.3", "new=off\n"):
        expect(desk.row(desk.t("Gray {name}", name="beta"))).to_contain_text("127.0.0.2")
        expect(desk.row("127.0.0.3")).to_contain_text(desk.t("Main version"))
        desk.inspect()
    desk.button("Promote").click()
    expect_diff(desk, ["new=off"], ["new=on"])
    desk.confirm_without_a_response("Publish")
    desk.confirm("Publish")
    desk.confirm("Stop")
    assert stored(desk, key)["content"] == "new=on\n"
    assert desk.cluster.api("GET", f"{CONFIG}/gray/list", key) == []


@daily_task(language_with_accounts="en")
def test_exports_and_imports(desk: Desk) -> None:
    source, target = new_space(desk), new_space(desk)
    for name in ("app-a", "app-b", "other"):
        put(desk, key_of(source, name), f"{name}\r\n")
    put(desk, key_of(target, "app-b"), "mine")
    desk.open(f"configs?namespace={source}&dataId=app")
    desk.button("Export").click()
    with desk.page.expect_download() as saved:
        desk.confirm("Export")
    branch(desk, target).click()
    expect_found(desk, ["app-b"])
    desk.button("Import").click()
    choose_archive(desk, Path(saved.value.path()).read_bytes())
    desk.field("If a config already exists", desk.dialog).select_option("SKIP")
    desk.inspect()
    desk.confirm("Import")
    expect(desk.field("Skipped", desk.dialog)).to_have_text("orders/app-b")
    desk.button("Close", desk.dialog).click()
    expect_found(desk, ["app-b", "app-a"])
    assert stored(desk, key_of(target, "app-a"))["content"] == "app-a\r\n"
    assert stored(desk, key_of(target, "app-b"))["content"] == "mine"
    assert stored(desk, key_of(target, "other")) is None


# -- contents -------------------------------------------------------------------------------------

@without_accounts
def test_hostile_texts_stay_text(desk: Desk) -> None:
    desk.page.set_viewport_size({"width": 390, "height": 800})
    key = put(desk, key_of("public", desk.name("W" * 200), "G" * 120), HOSTILE + "\n",
              type="html", desc=HOSTILE[:100], srcUser=HOSTILE)
    desk.cluster.api("POST", f"{CONFIG}/gray", {**key, "content": "x", "grayName": "beta",
                                                "grayType": "beta", "grayRuleExp": HOSTILE})
    visit(desk, "grays", key)
    expect(desk.row("1. beta")).to_contain_text(HOSTILE)
    desk.inspect()
    desk.link("Details").click()
    desk.expect_text(editor(desk), HOSTILE + "\n")
    # A change of direction could disguise the text, so it is shown as a mark.
    shown = HOSTILE.replace("\u202e", "•")
    expect(editor(desk)).to_have_text(shown)
    desk.overwrite(editor(desk), f"{HOSTILE}!\n")
    desk.button("Review and publish").click()
    expect_diff(desk, [HOSTILE], [f"{shown}!"])
    desk.inspect()


@without_accounts
def test_follows_others_and_overwrites_nothing(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("race")), "one\n")
    visit(desk, "edit", key)
    desk.expect_text(editor(desk), "one\n")
    put(desk, key, "two\n")
    desk.expect_text(editor(desk), "two\n")
    desk.overwrite(editor(desk), "mine\n")
    desk.button("Review and publish").click()
    expect_diff(desk, ["two"], ["mine"])
    put(desk, key, "theirs\n", desc="their words")
    desk.expect_refusal("Publish", "Nothing was overwritten")
    assert stored(desk, key)["content"] == "theirs\n"
    desk.button("Cancel", desk.dialog).click()
    desk.button("Their change").click()
    expect_diff(desk, ["two"], ["theirs"])
    desk.button("Close", desk.dialog).click()
    expect(desk.button("Review and publish")).to_be_hidden()
    desk.button("Merge into my draft").click()
    desk.dialog.get_by_role("combobox").select_option("mine")
    desk.confirm("Merge")
    desk.button("Review and publish").click()
    expect_diff(desk, ["theirs"], ["mine"])
    desk.confirm("Publish")
    now = stored(desk, key)
    assert (now["content"], now["desc"]) == ("mine\n", "their words"), now


@without_accounts
def test_line_ends_and_byte_order_mark_survive(desk: Desk) -> None:
    for before, after in (("\ufeffa\r\nb\r\nc\r\n", "\ufeffa\r\nB\r\nc\r\n"),
                          ("a\nb\r\nc\r\n", "a\nB\r\nc\r\n")):
        key = put(desk, key_of("public", desk.name("windows")), before)
        edit(desk, key, "a\nB\nc\n")
        desk.button("Review and publish").click()
        expect(desk.dialog.locator("ins")).to_have_count(1)
        desk.confirm("Publish")
        assert stored(desk, key)["content"] == after


@without_accounts
def test_encrypted_values_are_shown_only_on_request(desk: Desk) -> None:
    def expect_hidden() -> None:
        page = desk.page.evaluate("""document.documentElement.outerHTML
            + [...document.querySelectorAll("text-editor, input")].map((one) => one.value)""")
        assert "SECRET" not in page, desk.page.url

    def expect_veiled_dialog() -> None:
        expect(desk.button("Show content", desk.dialog)).to_be_visible()
        expect_hidden()

    key = key_of("public", desk.name("sealed"))
    for content in ("SECRET-1", "SECRET-2"):
        put(desk, key, content, encryptedDataKey="SECRET-key")
    put(desk, key, "SECRET-gray", encryptedDataKey="SECRET-other", tag="blue")
    visit(desk, "edit", key)
    desk.field("Description").fill("only this")
    desk.button("Review and publish").click()
    expect_veiled_dialog()
    desk.confirm("Publish")
    now = stored(desk, key)
    assert (now["content"], now["encryptedDataKey"]) == ("SECRET-2", "SECRET-key"), now
    expect(desk.button("Review and publish")).to_be_hidden()
    for sub, label in (("history", "Compare"), ("history", "Roll back to this"),
                       ("grays", "Promote")):
        visit(desk, sub, key)
        desk.button(label).last.click()
        expect_veiled_dialog()
        desk.page.keyboard.press("Escape")
    desk.button("Compare").click()
    desk.button("Show content", desk.dialog).click()
    expect_diff(desk, ["SECRET-2"], ["SECRET-gray"])
    visit(desk, "edit", put(desk, key_of("public", desk.name("cipher-aes")), "SECRET-3"))
    expect(desk.button("Show content")).to_be_visible()
    expect_hidden()
    desk.button("Show content").click()
    desk.expect_text(editor(desk), "SECRET-3")


@without_accounts
def test_creates_and_clones_without_overwriting(desk: Desk) -> None:
    space, other = new_space(desk), new_space(desk)
    taken = put(desk, key_of(space, "taken.json"), "[1]")
    desk.open(f"configs?namespace={space}&in=orders")
    desk.link("New config").click()
    desk.overwrite(editor(desk), "[2]")
    desk.field("Data ID").fill("taken.json")
    desk.button("Review and publish").click()
    desk.expect_refusal("Publish", "already exists")
    desk.button("Cancel", desk.dialog).click()
    desk.field("Data ID").fill("fresh.json")
    desk.perform("Review and publish", "Publish")
    desk.button("Clone").click()
    desk.field("Target namespace", desk.dialog).select_option(space)
    desk.enter({"Data ID": "taken.json"})
    desk.expect_refusal("Clone", "already exists")
    desk.field("Target namespace", desk.dialog).select_option(other)
    desk.confirm("Clone")
    copy = stored(desk, key_of(other, "taken.json"))
    assert (copy["content"], copy["type"], stored(desk, taken)["content"]) == ("[2]", "json", "[1]")


@without_accounts
def test_gray_releases_by_tag_and_labels_are_ordered(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("rules")), "formal")
    visit(desk, "grays", key)
    for kind, entered in (("tagv2", {"Rule": "zone=a", "Name": "east"}), ("tag", {"Rule": "blue"})):
        desk.link("New gray release").click()
        desk.field("Select clients").select_option(kind)
        for label, value in entered.items():
            desk.field(label).fill(value)
        desk.perform("Review and publish", "Publish")
    expect(desk.row("1. tag_blue")).to_be_visible()
    desk.link("Edit", desk.row("2. east")).click()
    desk.overwrite(editor(desk), "eastern")
    desk.button("Review and publish").click()
    expect(desk.dialog).to_contain_text("This replaces the active gray release")
    desk.confirm("Publish")
    served = desk.cluster.api("GET", "/nacos/v3/client/cs/config", key, {"Client-Labels": "zone=a"},
                              node=0)
    assert served["content"] == "eastern", served


@without_accounts
def test_a_listener_has_what_it_last_reported(desk: Desk) -> None:
    key = put(desk, key_of(new_space(desk), "shop.yml"), SHOP)
    visit(desk, "listeners", key)
    node = desk.cluster.nodes[-1]
    with contextlib.closing(PushedConnection(node.host, node.sdk_port)) as sdk:
        for md5, shown in (("", "No version yet"), ("0" * 32, "Outdated"),
                           (hashlib.md5(SHOP.encode()).hexdigest(), "Main version")):
            sdk.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
                {"tenant": key["namespaceId"], "group": "orders", "dataId": "shop.yml",
                 "md5": md5}]})
            expect(desk.row("127.0.0.1")).to_contain_text(shown)
    expect(says(desk, "No clients are listening to this config.")).to_be_visible()


@without_accounts
def test_an_import_shows_that_it_is_under_way(desk: Desk) -> None:
    desk.open(f"configs?namespace={new_space(desk)}")
    desk.button("Import").click()
    choose_archive(desk, zipped({"orders/a.yml": "a: 1"}))
    expect_diff(desk, [], ["a: 1"])
    held: list[Route] = []
    desk.page.route("**/ui/api/call", lambda route: held.append(route), times=1)
    with desk.page.expect_request("**/ui/api/call"):
        desk.button("Import", desk.dialog).click()
    expect(desk.dialog.get_by_role("progressbar")).to_be_visible()
    desk.inspect()
    held[0].continue_()
    expect(desk.dialog).to_contain_text("Import result")


@without_accounts
def test_an_incomplete_import_is_reported(desk: Desk) -> None:
    space = new_space(desk)
    put(desk, key_of(space, "b"), "mine")
    desk.open(f"configs?namespace={space}")
    desk.button("Import").click()
    choose_archive(desk, zipped({"orders/a": "1", "orders/b": "2", "orders/c": "3"}))
    desk.expect_refusal("Import", "Writing stopped")
    expect(desk.field("Stopped at", desk.dialog)).to_have_text("orders/b")
    with tempfile.NamedTemporaryFile(suffix=".zip") as large:
        large.truncate(23 * 2**20 + 1)
        desk.field("ZIP archive", desk.dialog).set_input_files(large.name)
        expect(desk.dialog).to_contain_text("Use the musterctl command")


@without_accounts
def test_searches_more_namespaces_than_a_page_can_watch(desk: Desk) -> None:
    word = desk.name("needle")
    spaces = [new_space(desk) for _ in range(34)]
    for space in spaces:
        put(desk, key_of(space, "hay"), "hay", type="toml")
    put(desk, key_of(spaces[0], "first"), f"a {word} b", type="yaml", configTags="red,green")
    desk.open("configs")
    desk.button("All namespaces").click()
    desk.field("Content").fill(word)
    expect_found(desk, ["first"])
    expect(says(desk, "Searching…")).to_be_hidden()
    put(desk, key_of(spaces[-1], "hay"), word, type="toml")
    expect_found(desk, ["first", "hay"])
    desk.field("Format").select_option("toml")
    expect_found(desk, ["hay"])
    desk.field("Format").select_option("")
    desk.field("Tags").fill("green")
    expect_found(desk, ["first"])
    for space in spaces:
        desk.cluster.api("DELETE", NAMESPACE, {"namespaceId": space})


# -- permissions and command lines ----------------------------------------------------------------

@with_accounts
def test_groups_count_only_what_may_be_read(desk: Desk) -> None:
    space, user = new_space(desk), desk.name("counter")
    desk.cluster.add_user(user, {f"{space}:orders:config/app*": "r", f"{space}:mail:*": "r",
                                 f"{space}:vault:*": "w"})
    token = desk.cluster.log_in(user)

    def groups(token: str, api: str = "console") -> list[tuple[str, int]]:
        found = desk.cluster.api("GET", f"/nacos/v3/{api}/cs/config/groups", {"namespaceId": space},
                                 {"Authorization": f"Bearer {token}"}, node=0)
        return [(one["groupName"], one["configCount"]) for one in found]

    assert groups(desk.token) == []
    for group, name in (("orders", "app-1"), ("orders", "db"), ("vault", "app"), ("mail", "a")):
        put(desk, key_of(space, name, group), "x")
    assert groups(desk.token) == [("mail", 1), ("orders", 2), ("vault", 1)]
    assert groups(token) == groups(token, "admin") == [("mail", 1), ("orders", 1)]
    # As many as before, but others.
    desk.cluster.api("DELETE", CONFIG, key_of(space, "a", "mail"))
    put(desk, key_of(space, "app-2"), "x")
    assert groups(desk.token) == [("orders", 3), ("vault", 1)]
    assert groups(token) == [("orders", 2)]
    for api in ("console", "admin"):
        status, _ = desk.cluster.ask("GET", f"/nacos/v3/{api}/cs/config/groups",
                                     {"namespaceId": space}, {"Authorization": ""})
        assert status in (401, 403), status


@with_accounts
def test_a_reader_of_a_pattern_finds_theirs_and_no_action(desk: Desk) -> None:
    space, user = new_space(desk), desk.name("reader")
    desk.cluster.add_user(user, {f"{space}:orders:config/app*": "r"})
    for name in ("app-web", "app-db", "db"):
        put(desk, key_of(space, name), "x")
    put(desk, key_of(space, "app-db"), "gray", tag="blue")
    put(desk, key_of(space, "app-db", "vault"), "x")
    with desk.other(user) as reader:
        def expect_offered(*labels: str) -> None:
            reader.settle()
            expect(reader.main.locator(
                ":is(button, .button):not(.tree *, th *, text-editor *):visible",
            )).to_have_text(list(labels))
            expect(reader.main.locator(".notice.bad")).to_have_count(0)

        reader.open("configs")
        expect_found(reader, ["app-web", "app-db"])
        expect(reader.main.locator(".tree button")).to_have_text(
            ["All namespaces", space, "orders 2"])
        expect_offered("Export")
        reader.field("Data ID").fill("db")
        expect_found(reader, ["app-db"])
        reader.main.get_by_role("link", name="app-db").click()
        reader.expect_text(editor(reader), "x")
        expect_offered("Compare")
        expect(editor(reader)).not_to_be_editable()
        reader.link("History").click()
        expect_offered("Compare", "Compare")
        reader.link("Gray releases").click()
        expect_offered("Compare")


@with_accounts
def test_a_writer_of_one_group_imports_into_it(desk: Desk) -> None:
    space, user = new_space(desk), desk.name("writer")
    desk.cluster.add_user(user, {f"{space}:orders:*": "rw"})
    with desk.other(user) as writer, tempfile.TemporaryDirectory() as folder:
        writer.open("configs")
        writer.button("Import").click()
        choose_archive(writer, zipped({"orders/a": "1"}))
        Path(folder, "in.zip").write_bytes(zipped({"orders/b": "2"}))
        writer.run(writer.line("musterctl"), folder=Path(folder))
        writer.confirm("Import")
        writer.button("Close", writer.dialog).click()
        expect_found(writer, ["b", "a"])


def lines_do_the_same(desk: Desk, tool: str, folder: Path) -> None:
    def run() -> None:
        desk.run(desk.line(tool), folder=folder)
        desk.button("Cancel", desk.dialog).click()

    space, other = new_space(desk), new_space(desk)
    key = put(desk, key_of(space, "app"), "old\r\n", desc="-words", configTags="a,b", use="kept")
    edit(desk, key, f"@{HOSTILE}\n")
    desk.button("Review and publish").click()
    run()
    now = stored(desk, key)
    assert [now[name] for name in ("content", "desc", "configTags", "use")] == [
        f"@{HOSTILE}\r\n", "-words", "a,b", "kept"], now
    expect(desk.button("Review and publish")).to_be_hidden()
    desk.button("Clone").click()
    desk.field("Target namespace", desk.dialog).select_option(other)
    run()
    assert stored(desk, key_of(other, "app"))["md5"] == now["md5"]
    desk.link("History").click()
    desk.button("Roll back to this").first.click()
    run()
    assert stored(desk, key)["content"] == "old\r\n"
    desk.open(f"configs?namespace={space}")
    desk.button("Export").click()
    run()
    visit(desk, "edit", key)
    desk.button("Delete").click()
    run()
    assert stored(desk, key) is None
    desk.open(f"configs?namespace={space}")
    desk.button("Import").click()
    desk.field("ZIP archive", desk.dialog).set_input_files(folder / f"configs-{space}.zip")
    run()
    assert stored(desk, key)["content"] == "old\r\n"


@with_accounts
def test_command_lines_do_the_same(desk: Desk) -> None:
    for tool in ("musterctl", "curl"):
        with tempfile.TemporaryDirectory() as folder:
            lines_do_the_same(desk, tool, Path(folder))


@with_accounts
def test_namespaces_are_made_changed_and_deleted(desk: Desk) -> None:
    space = desk.name("team")
    desk.open("namespaces")
    for by_line in (False, True):
        def finish(label: str, by_line: bool = by_line) -> None:
            if by_line:
                desk.run(desk.line("musterctl"))
            desk.confirm("Cancel" if by_line else label)

        desk.button("New namespace").click()
        desk.enter({"Namespace ID": space, "Name": "团队", "Description": HOSTILE})
        finish("Create")
        expect(desk.row(space)).to_contain_text(f"团队{space}{HOSTILE}")
        desk.button("Edit", desk.row(space)).click()
        desk.enter({"Name": "Team"})
        finish("Save")
        expect(desk.row(space)).to_contain_text(f"Team{space}{HOSTILE}")
        if not by_line:
            desk.inspect()
        desk.button("Delete", desk.row(space)).click()
        finish("Delete")
        expect(desk.row(space)).to_have_count(0)
