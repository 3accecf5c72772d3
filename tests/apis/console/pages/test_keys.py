"""Consul's keys and sessions."""

import base64

from playwright.sync_api import Locator, expect

from apis.console.cluster import Cluster
from apis.console.desk import HOSTILE, Desk
from apis.console.pages.keys import open_key, path_of, stored, value_of
from apis.console.variants import daily_task, with_accounts, without_accounts

# What Consul's own locks have; a double cannot hold it.
LOCK_FLAGS = 0x2DDCCBC058A50C18


def put_all(cluster: Cluster, values: dict[str, bytes]) -> None:
    """By transactions, which take any name."""
    steps = [{"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value).decode()}}
             for key, value in values.items()]
    for at in range(0, len(steps), 128):
        cluster.consul.put("/v1/txn", steps[at:at + 128])


def make_session(cluster: Cluster, name: str) -> str:
    return cluster.consul.put("/v1/session/create", {"Name": name, "TTL": "1h"})["ID"]


def named(desk: Desk, text: str) -> Locator:
    return desk.main.get_by_role("table").get_by_role("link", name=text, exact=True)


@daily_task(language_with_accounts="zh")
def test_edit_a_key_and_end_its_session(desk: Desk) -> None:
    cluster, folder = desk.cluster, desk.name("app")
    key, holder = f"{folder}/leader", f"{folder}-worker"
    session = make_session(cluster, holder)
    assert cluster.consul.put(f"{path_of(key)}?acquire={session}&flags={LOCK_FLAGS}", "a\r\nb\r\n")
    other = make_session(cluster, f"{folder}-other")
    assert cluster.consul.put(f"{path_of(folder)}/other?acquire={other}", "")
    desk.open("kv")
    desk.field("Name begins with").fill(folder)
    expect(desk.main.get_by_role("table").get_by_role("link")).to_have_text([f"{folder}/"])
    named(desk, f"{folder}/").click()
    named(desk, "leader").click()
    desk.perform("Edit", "Save", {"Value": "a\nnew\nb\n"})
    expect(value_of(desk)).to_contain_text("new")
    now = stored(cluster, key)
    assert now["Value"] == b"a\r\nnew\r\nb\r\n", now
    assert (now["Flags"], now["Session"]) == (LOCK_FLAGS, session), now
    desk.inspect()
    desk.main.get_by_role("link", name=holder).click()
    expect(desk.main).to_contain_text("serfHealth")
    expect(desk.main.get_by_role("table").get_by_role("link")).to_have_text([key])
    desk.inspect()
    desk.perform("End session", "End session")
    desk.page.go_back()
    expect(desk.main).to_contain_text(desk.t("Not locked"))
    assert cluster.consul.get(f"/v1/session/info/{session}") == []


@without_accounts
def test_odd_keys_are_found_and_changed(desk: Desk) -> None:
    cluster, folder = desk.cluster, desk.name("odd") + "/"
    plain = ["a%2Fb", "q?x=1#y +", "配置", HOSTILE]
    put_all(cluster, {folder + name: f"of {name}".encode() for name in (*plain, "", "..", "/x")})
    desk.open(f"kv?folder={folder}")
    expect(named(desk, HOSTILE)).to_be_visible()
    desk.inspect()
    for name in plain:
        named(desk, name).click()
        expect(value_of(desk)).to_have_text(f"of {name}")
        desk.perform("Edit", "Save", {"Value": HOSTILE})
        assert stored(cluster, folder + name)["Value"] == HOSTILE.encode()
        desk.page.go_back()
    named(desk, "(the folder's own key)").click()
    desk.perform("Delete key", "Delete")
    assert len(cluster.consul.get(f"{path_of(folder)}?keys")) == len(plain) + 2

    # A request for these would be sent on to other keys.
    for links, value in (([".."], "of .."), (["/", "x"], "of /x")):
        desk.open(f"kv?folder={folder}")
        for link in links:
            named(desk, link).click()
        expect(value_of(desk)).to_have_text(value)
        expect(desk.main.get_by_role("button")).to_have_text(["Download"])
    desk.open(f"kv?folder={folder}")
    desk.button("New key").click()
    desk.enter({"Name": f"{folder}a/../b"})
    desk.expect_refusal("Create", "two dots")


@without_accounts
def test_values_are_not_damaged(desk: Desk) -> None:
    cluster, folder = desk.cluster, desk.name("bytes")
    binary = bytes(range(256))
    put_all(cluster, {f"{folder}/blob": binary, f"{folder}/mixed": "\ufeffa\nb\r\nc\rd".encode()})
    open_key(desk, f"{folder}/blob")
    with desk.page.expect_download() as saved:
        desk.button("Download").click()
    assert saved.value.path().read_bytes() == binary
    expect(desk.button("Edit")).to_have_count(0)
    open_key(desk, f"{folder}/mixed")
    desk.perform("Edit", "Save", {"Value": "a\nx\nb\nc\nd"})
    assert stored(cluster, f"{folder}/mixed")["Value"] == "\ufeffa\nx\r\nb\r\nc\rd".encode()


@without_accounts
def test_concurrent_changes_are_not_overwritten(desk: Desk) -> None:
    cluster, key = desk.cluster, desk.name("race") + "/colour"
    desk.open(f"kv?folder={key.partition('/')[0]}")
    expect(desk.main).to_contain_text("No keys found.")
    expect(desk.main.locator("[role=alert] p")).to_have_count(0)
    desk.button("New key").click()
    desk.enter({"Name": key, "Value": "mine"})
    cluster.consul.put(path_of(key), "theirs")
    desk.expect_refusal("Create", "key already exists")
    desk.enter({"Name": f"{key}2"})
    desk.confirm("Create")
    expect(value_of(desk)).to_have_text("mine")
    for opens, confirms in (("Edit", "Save"), ("Delete key", "Delete")):
        desk.button(opens).click()
        cluster.consul.put(path_of(f"{key}2"), f"before {confirms}")
        expect(value_of(desk)).to_have_text(f"before {confirms}")
        desk.button(confirms, desk.dialog).click()
        expect(desk.dialog.get_by_role("alert")).not_to_be_empty()
        assert stored(cluster, f"{key}2")["Value"] == f"before {confirms}".encode()
        desk.button("Cancel", desk.dialog).click()
    assert stored(cluster, key)["Value"] == b"theirs"


@without_accounts
def test_a_large_folder_is_searched_and_deleted(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("many")
    put_all(cluster, {f"{name}/{at:04}": b"" for at in range(2000)} | {f"{name}-beside": b"stays"})
    desk.open(f"kv?folder={name}/")
    expect(desk.main).to_contain_text("Rows: 2,000")
    assert desk.main.get_by_role("row").count() < 60
    desk.field("Name begins with").fill("199")
    expect(desk.main).to_contain_text("Rows: 10")
    desk.perform("Delete folder", "Delete")
    assert cluster.consul.get(f"{path_of(name)}?keys") == [f"{name}-beside"]


@without_accounts
def test_encrypted_configs_stay_hidden(desk: Desk) -> None:
    group = desk.name("KEYS")
    desk.cluster.api("POST", "/nacos/v3/admin/cs/config",
                     {"dataId": "cipher-db", "groupName": group, "content": "hush-hush"})
    desk.open("kv")
    for link in ("nacos/", "public/", f"{group}/", "cipher-db"):
        named(desk, link).click()
    expect(desk.main).to_contain_text("hidden because it is encrypted")
    assert "hush" not in desk.page.content()
    desk.button("Show value").click()
    expect(value_of(desk)).to_have_text("hush-hush")
    expect(desk.button("Edit")).to_have_count(0)


@without_accounts
def test_invalid_values_are_saved_only_on_request(desk: Desk) -> None:
    cluster, key = desk.cluster, desk.name("flags")
    cluster.consul.put(path_of(key), '{"dark": true}')
    open_key(desk, key)
    desk.button("Edit").click()
    expect(desk.dialog.locator("text-editor .key")).to_have_text('"dark"')
    desk.enter({"Value": "a: 1\nb: [2\n"})
    expect(desk.dialog.get_by_role("status")).to_contain_text("Syntax error in line")
    desk.field("Syntax", desk.dialog).select_option("text")
    expect(desk.dialog.get_by_role("status")).to_be_empty()
    desk.field("Syntax", desk.dialog).select_option("")
    desk.enter({"Value": '{"dark": tru'})
    desk.expect_refusal("Save", "The text was not saved")
    expect(desk.dialog.get_by_role("status")).to_contain_text("Syntax error in line 1")
    desk.inspect()
    assert stored(cluster, key)["Value"] == b'{"dark": true}'
    desk.field("Save despite the error", desk.dialog).check()
    desk.confirm("Save")
    assert stored(cluster, key)["Value"] == b'{"dark": tru'


@with_accounts
def test_the_command_lines_do_the_same(desk: Desk) -> None:
    cluster, key = desk.cluster, desk.name("lines") + "/a b?"
    cluster.consul.put(f"{path_of(key)}?flags={LOCK_FLAGS}", "first\r\n")
    open_key(desk, key)
    for tool in ("curl", "musterctl"):
        desk.button("Edit").click()
        desk.enter({"Value": f"@{tool}\n{HOSTILE}"})
        desk.run(desk.line(tool))
        now = stored(cluster, key)
        assert (now["Value"], now["Flags"]) == (f"@{tool}\r\n{HOSTILE}".encode(), LOCK_FLAGS), now
        expect(value_of(desk)).to_contain_text(tool)
        with desk.asked_to_discard():
            desk.button("Cancel", desk.dialog).click()
    make_session(cluster, HOSTILE)
    desk.open("sessions")
    expect(desk.row(HOSTILE)).to_contain_text("1hReleases its locksserfHealth")
    desk.inspect()
    desk.button("End", desk.row(HOSTILE)).click()
    desk.run(desk.line("musterctl"))
    expect(desk.main.locator("tr", has_text=HOSTILE)).to_have_count(0)


@with_accounts
def test_tokens_and_permissions_decide(desk: Desk) -> None:
    cluster, name = desk.cluster, desk.name("team")
    put_all(cluster, {f"{name}/{key}": b"x" for key in ("mine", "theirs", "secret")})
    make_session(cluster, name)
    rules = f"""key_prefix "{name}/" {{ policy = "read" }} key "{name}/mine" {{ policy = "write" }}
                key "{name}/secret" {{ policy = "deny" }} session_prefix "" {{ policy = "read" }}"""
    cluster.consul.put("/v1/acl/policy", {"Name": name, "Rules": rules})
    token = cluster.consul.put("/v1/acl/token", {"Policies": [{"Name": name}]})["SecretID"]

    def offers(to: Desk, *labels: str) -> None:
        to.settle()
        expect(to.main.locator("button:visible:not(th *)")).to_have_text([*labels, "Clear token"])

    with desk.other("nacos") as other:
        other.open(f"kv?folder={name}/")
        expect(other.main).to_contain_text("Consul ACLs hide the keys")
        expect(other.main).to_contain_text("No keys are visible without a Consul token.")
        other.field("Consul token").fill(token)
        other.button("Use this token").click()
        expect(other.main.get_by_role("table").get_by_role("link")).to_have_text(["mine", "theirs"])
        offers(other)
        for key, labels in (("mine", ["Edit", "Delete key"]), ("theirs", [])):
            open_key(other, f"{name}/{key}")
            expect(other.main.get_by_role("heading", level=1)).to_contain_text(key)
            offers(other, "Download", *labels)
        other.open("sessions")
        expect(other.row(name)).to_be_visible()
        offers(other)
        other.button("Clear token").click()
        expect(other.main).to_contain_text("No sessions are visible without a Consul token.")
    cluster.add_user(name, {"consul/kv": "r"})
    with desk.other(name, token) as reader:
        open_key(reader, f"{name}/mine")
        expect(value_of(reader)).to_have_text("x")
        offers(reader, "Download")
        # The server checks syntax only for users who can read configs, so the page checks JSON.
        cluster.api("POST", "/nacos/v3/auth/permission",
                    {"role": name, "resource": "consul/kv", "action": "w"})
        reader.button("Edit").click()
        reader.enter({"Value": '{"dark": tru'})
        expect(reader.dialog.get_by_role("status")).to_contain_text("Syntax error: ")
