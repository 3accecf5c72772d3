"""The editor, typed into with real keys: no draft is lost, and concurrent edits are merged."""

import json
import random
from typing import Any

from playwright.sync_api import Locator, expect

from apis.console.cluster import CONSUL_TOKEN, PASSWORD
from apis.console.desk import Desk
from apis.console.pages import keys
from apis.console.pages.configs import CONFIG, editor, expect_diff, key_of, put, stored, visit
from apis.console.variants import with_accounts, without_accounts

LONG_YAML = "".join(f"service{number}:\n  port: {number}\n" for number in range(1000))


def press(desk: Desk, *names: str) -> None:
    for name in names:
        desk.page.keyboard.press(name)


def append(desk: Desk, field: Locator, text: str) -> None:
    expect(field).to_be_editable()
    field.focus()
    press(desk, "Control+End")
    desk.page.keyboard.type(text)


def edit_key(desk: Desk, key: str, value: str) -> Locator:
    desk.cluster.consul.put(keys.path_of(key), value)
    keys.open_key(desk, key)
    desk.button("Edit").click()
    return desk.field("Value", desk.page.locator("dialog"))


@without_accounts
def test_random_diffs_show_both_versions(desk: Desk) -> None:
    rng = random.Random(7)
    pairs = [["".join(rng.choices(["a\n", "ab\n", "b a\n", " \n", "\n"], k=rng.randint(0, 5)))
              for _ in range(2)] for _ in range(150)]
    pairs = [pair for pair in pairs if pair[0] != pair[1]]
    desk.open("configs")
    shown = desk.page.evaluate("""async (pairs) => {
      const { showDiff } = await import("/ui/editor/index.js");
      const element = document.createElement("div");
      return pairs.map(([before, after]) => {
        const view = showDiff(element, { before, after, format: "text", firstLine: 1 });
        const texts = [".cm-line:not(.cm-changedLine), .cm-deletedLine", ".cm-line"].map((lines) =>
          [...element.querySelectorAll(lines)].map((line) => line.textContent).join("\\n"));
        view.destroy();
        return texts;
      });
    }""", pairs)
    wrong = [(pair, texts) for pair, texts in zip(pairs, shown, strict=True) if pair != texts]
    assert not wrong, wrong


@with_accounts
def test_a_page_asks_before_it_discards_a_draft(desk: Desk) -> None:
    visit(desk, "edit", put(desk, key_of("public", desk.name("draft")), "old"))
    append(desk, editor(desk), " new")
    for leave in (desk.button("Discard my changes").click, desk.link("History").click,
                  desk.button("Log out", desk.page.get_by_role("banner")).click,
                  lambda: desk.page.evaluate("setTimeout(() => location.reload())")):
        with desk.asked_to_discard(accepts=False):
            leave()
        desk.expect_text(editor(desk), "old new")
    with desk.asked_to_discard():
        desk.button("Discard my changes").click()
    desk.expect_text(editor(desk), "old")
    append(desk, editor(desk), "er")
    with desk.asked_to_discard():
        desk.button("Log out", desk.page.get_by_role("banner")).click()
    expect(desk.field("Password")).to_be_visible()
    expect(desk.page.locator("body")).not_to_contain_text("expired")


@without_accounts
def test_edits_two_thousand_lines_of_yaml(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("long")), LONG_YAML, type="yaml")
    requested = []
    desk.page.on("request", lambda request: requested.append(request.url))
    desk.open("configs?dataId=" + key["dataId"])
    expect(desk.row(key["dataId"])).to_be_visible()
    assert not [url for url in requested if "/ui/editor/" in url], requested
    visit(desk, "edit", key)
    desk.main.get_by_title("Fold", exact=True).first.click()
    expect(editor(desk)).not_to_contain_text("port: 0")
    expect(editor(desk).get_by_text("service15", exact=True)).not_to_be_in_viewport()
    desk.button("Full screen").click()
    expect(editor(desk).get_by_text("service15", exact=True)).to_be_in_viewport()
    press(desk, "Control+f")
    desk.page.keyboard.type("port: 500")
    desk.field("Replace with").press_sequentially(r"path: D:\new")
    desk.button("Replace all").click()
    desk.inspect()
    press(desk, "Escape", "Escape")
    expect(desk.button("Full screen")).to_have_attribute("aria-pressed", "false")
    append(desk, editor(desk), "service3: again")
    expect(desk.main.locator(".cm-lintRange-error")).to_have_text("service3: again")
    expect(desk.main.locator(".cm-lint-marker")).to_be_visible()
    press(desk, "Shift+Home", "Backspace", "Tab", "Tab", "Shift+Tab")
    desk.page.keyboard.type("retries: 3\ndelay: 1\n")
    press(desk, "Shift+Tab", "Escape", "Tab")
    expect(desk.button("Find and replace")).to_be_focused()
    desk.button("Review and publish").click()
    expect_diff(desk, ["  port: 500"], [r"  path: D:\new", "  retries: 3", "  delay: 1"])
    desk.confirm("Publish")
    assert stored(desk, key)["content"] == (
        LONG_YAML.replace("port: 500", r"path: D:\new") + "  retries: 3\n  delay: 1\n")


@with_accounts
def test_drafts_outlive_an_expired_login(desk: Desk) -> None:
    user = desk.name("writer")
    desk.cluster.add_user(user, {"public:*:*": "rw", "consul/kv": "rw"})
    with desk.other(user, CONSUL_TOKEN) as own:
        def expire(password: str) -> None:
            desk.cluster.api("PUT", "/nacos/v3/auth/user",
                             {"username": user, "newPassword": password})
            expect(own.dialog).to_contain_text("Your login has expired.")

        def log_in(name: str, password: str) -> None:
            own.enter({"User": name, "Password": password})
            own.button("Log in", own.dialog).click()
            expect(own.dialog.get_by_text("Your login has expired.")).to_have_count(0)

        append(own, edit_key(own, user, "old"), " new")
        expire(PASSWORD + "1")
        press(own, "Escape", "Escape")
        own.inspect()
        expect(own.page.locator(".stale")).to_be_empty()
        log_in("nacos", PASSWORD)
        expect(own.dialog).to_contain_text(f"Log in as {user} to continue.")
        log_in(user, PASSWORD + "1")
        own.enter({"Consul token": CONSUL_TOKEN})
        own.confirm("Use this token")
        own.confirm("Save")
        expect(keys.value_of(own)).to_have_text("old new")

        key = put(desk, key_of("public", user), "old")
        visit(own, "edit", key)
        append(own, editor(own), " new")
        expire(PASSWORD + "2")
        log_in(user, PASSWORD + "2")
        own.button("Continue without a token", own.dialog).click()
        append(own, editor(own), "er")
        own.perform("Review and publish", "Publish")
        assert stored(desk, key)["content"] == "old newer"


@without_accounts
def test_a_dialog_keeps_its_draft(desk: Desk) -> None:
    key = desk.name("draft")
    desk.open("kv")
    value = edit_key(desk, key, "old")
    expect(value).to_be_focused()
    append(desk, value, " new")
    press(desk, "Escape", "Escape", "Escape", "Tab")
    for leave in (*[lambda: press(desk, "Escape")] * 3, desk.button("Cancel", desk.dialog).click,
                  lambda: desk.page.evaluate("history.back()"),
                  lambda: desk.page.evaluate("setTimeout(() => location.reload())")):
        with desk.asked_to_discard(accepts=False):
            leave()
        desk.expect_text(value, "old new")
    desk.page.route("**/ui/api/call", lambda route: route.abort())
    desk.expect_refusal("Save", "not responding")
    desk.page.unroute("**/ui/api/call")
    append(desk, value, "er")
    expect(desk.dialog.get_by_role("alert")).to_be_empty()
    press(desk, "Tab")
    expect(value).not_to_be_focused()
    expect_diff(desk, ["old"], ["old newer"])
    desk.confirm("Save")
    assert keys.stored(desk.cluster, key)["Value"] == b"old newer"


@without_accounts
def test_two_people_keep_their_edits(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("shared")), LONG_YAML)
    visit(desk, "edit", key)
    append(desk, editor(desk), "mine")
    theirs = "theirs: 1\n" + LONG_YAML
    put(desk, key, theirs)
    desk.button("Merge into my draft").click()
    desk.expect_text(editor(desk), theirs + "mine")
    press(desk, *["Control+z"] * 5)
    desk.expect_text(editor(desk), theirs)
    press(desk, *["Control+y"] * 5)
    desk.perform("Review and publish", "Publish")
    assert stored(desk, key)["content"] == theirs + "mine"

    visit(desk, "gray", put(desk, key, "a\nb\n"))
    desk.field("Rule").fill("127.0.0.2")
    append(desk, editor(desk), "gray\n")
    put(desk, key, "A\nb\n")
    desk.button("Merge into my draft").click()
    desk.perform("Review and publish", "Publish")
    gray = desk.cluster.api("GET", f"{CONFIG}/gray", {**key, "grayName": "beta"})
    assert gray["content"] == "A\nb\ngray\n", gray


@without_accounts
def test_conflicts_are_decided_by_the_user(desk: Desk) -> None:
    key = desk.name("shared")
    value = edit_key(desk, key, "a=1\r\nb=1\r\nc=1\r\nd=1\r\ne=1")
    desk.overwrite(value, "a=mine\nb=1\nc=1\nd=1\ne=1\nf=mine")
    desk.cluster.consul.put(keys.path_of(key) + "?flags=7",
                            "a=2\r\nb=1\r\nc=2\r\nd=1\r\ne=1\r\ng=2")
    desk.button("Save", desk.dialog).click()
    expect_diff(desk, ["a=2", "g=2"], ["a=mine", "f=mine"])
    desk.inspect()
    desk.confirm("Cancel")
    expect(desk.dialog.get_by_role("alert")).to_contain_text("changed the same lines")
    desk.button("Save", desk.dialog).click()
    desk.field("Conflict near line 1", desk.dialog).select_option("theirs")
    desk.field("Conflict near line 6", desk.dialog).select_option("both")
    desk.confirm("Merge")
    expect_diff(desk, [], ["f=mine"])
    desk.confirm("Save")
    entry = keys.stored(desk.cluster, key)
    assert (entry["Value"], entry["Flags"]) == (
        b"a=2\r\nb=1\r\nc=2\r\nd=1\r\ne=1\r\ng=2\r\nf=mine", 7), entry

    expect(keys.value_of(desk)).to_contain_text("f=mine")
    desk.button("Edit").click()
    desk.overwrite(value, "again")
    desk.cluster.consul.call("DELETE", keys.path_of(key))
    desk.expect_refusal("Save", "Someone else has deleted this")
    desk.confirm("Save")
    assert keys.stored(desk.cluster, key)["Value"] == b"again"


@without_accounts
def test_random_merges_lose_no_edit(desk: Desk) -> None:
    rng = random.Random(7)

    def edited(lines: list[str], side: str) -> str:
        return "".join(rng.choices([line, "", side + line, line + side + line], [9, 1, 1, 1])[0]
                       for line in lines)

    bases = [[f"{number}\n" for number in range(rng.randint(0, 15))] for _ in range(500)]
    cases = [["".join(base), edited(base, "mine"), edited(base, "theirs")] for base in bases]
    desk.open("configs")
    clean = 0
    for case, parts in zip(cases, call_for_each(desk, "merge", cases), strict=True):
        base, mine, theirs = (set(text.split()) for text in case)
        clean += all(isinstance(part, str) for part in parts)
        for side, own in (("mine", mine), ("theirs", theirs)):
            lines = "".join(part if isinstance(part, str) else part[side] for part in parts).split()
            assert len(lines) == len(set(lines)), (case, parts)
            assert (own - base) | (mine & theirs) <= set(lines), (case, parts)
            assert not (base - own) & set(lines), (case, parts)
    assert 200 < clean < 450, clean

    # The last pair is beyond the limit of the comparison.
    pairs = [["".join(rng.choices(["a\n", "b\n", "\n", "c"], k=size)) for _ in range(2)]
             for size in [*range(100), 20_000]]
    for (text, after), changes in zip(pairs, call_for_each(desk, "changesOf", pairs), strict=True):
        patched = text
        for change in reversed(changes):
            patched = patched[:change["from"]] + change["insert"] + patched[change["to"]:]
        assert patched == after, (text, after)


def call_for_each(desk: Desk, function: str, cases: list[list[str]]) -> Any:
    return json.loads(desk.page.evaluate("""async ([name, cases]) => {
      const module = await import("/ui/editor/index.js");
      return JSON.stringify(JSON.parse(cases).map((texts) => module[name](...texts)));
    }""", [function, json.dumps(cases)]))


@without_accounts
def test_repeated_keys_are_pointed_out(desk: Desk) -> None:
    key = put(desk, key_of("public", desk.name("twice")), "a=1\nb=2\n", type="properties")
    visit(desk, "edit", key)
    desk.overwrite(editor(desk), "timeout=5\na=1\nb=2\n")
    put(desk, key, "a=1\nb=2\ntimeout=60\n", type="properties")
    desk.button("Merge into my draft").click()
    warning = "Line 4 repeats the key timeout of line 1."
    expect(desk.main.locator(".verdict")).to_contain_text(warning)
    desk.button("Review and publish").click()
    expect(desk.dialog).to_contain_text(warning)
    desk.confirm("Publish anyway")
    assert stored(desk, key)["content"] == "timeout=5\na=1\nb=2\ntimeout=60\n"
    for kind, content, line in (
            ("properties", "a=1\\\n  a=2\n#a=3\n#a=3\na\\:b=1\n#---\na=4", None),
            ("properties", "# c\\\r\na:1\\\\\r\n\r\n  \\u0061 2", 4),
            ("json", '{"a": {"a": "a", "b": "\\"b\\":}"}, "b": [{"c": 1}, {"c": 2}]}', None),
            ("json", '{"a": {"b": "{"},\n"\\u0061" : 2}', 2)):
        assert line == desk.page.evaluate("""async ([format, content]) =>
          (await import("/ui/lib/duplicates.js")).duplicateKey(format, content)?.line
        """, [kind, content]), content


@without_accounts
def test_a_retry_recognizes_its_own_write(desk: Desk) -> None:
    name, known = desk.name("retry"), "The server already has this content."
    key = put(desk, key_of("public", name), "old")
    visit(desk, "edit", key)
    append(desk, editor(desk), "er")
    desk.field("Tags").fill("b, a")
    desk.button("Review and publish").click()
    desk.confirm_without_a_response("Publish")
    desk.confirm("Publish")
    expect(desk.page.get_by_text(known)).to_be_visible()
    assert stored(desk, key)["content"] == "older"

    visit(desk, "gray", key)
    desk.field("Rule").fill("127.0.0.2")
    desk.button("Review and publish").click()
    desk.confirm_without_a_response("Publish")
    desk.expect_refusal("Publish", known)
    desk.confirm("Publish")

    value = edit_key(desk, name, "old")
    for ending in ("e", "r"):
        append(desk, value, ending)
        desk.confirm_without_a_response("Save")
    desk.expect_refusal("Save", known)
    desk.button("Cancel", desk.dialog).click()
    expect(desk.dialog).to_have_count(0)
    assert keys.stored(desk.cluster, name)["Value"] == b"older"
