"""The daily tasks of an Apollo user. pages/test_apollo_apps.py runs them on shared nodes."""

from typing import Any

from playwright.sync_api import expect

from apis.apollo.shared import USER, Portal, fresh, path_of
from apis.console.desk import Desk

# Apollo's text form would alter each of these.
UNUSUAL = {"log.dir": r"D:\nginx\logs", "padded": " a ", "lines": "a\r\nb\\\n", "#a=b/键": "c"}


def items_in(portal: Portal, path: str, member: str = "value") -> dict[str, Any]:
    return {item["key"]: item[member] for item in portal.do("GET", path)["items"]}


def served(portal: Portal, app: str, target: str = "default/application") -> Any:
    """What the config service returns in DEV."""
    return portal.node.ask("GET", f"/configs/{app}/{target}").ok().json["configurations"]


def expect_values(desk: Desk, values: dict[str, str]) -> None:
    expect(desk.main.locator("div.item-value")).to_have_count(len(values))
    for key, value in values.items():
        expect(desk.row(key).locator("div.item-value")).to_have_text(value)


def change_single_items(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    path, key = path_of(app, env="PRO"), "pool/大小?"
    portal.release(path, {"timeout": "100"})
    desk.open(f"apollo/items?app={app}&env=PRO")
    desk.perform("Add item", "Save", {"Key": key, "Value": " 8 ", "Comment": "per node"})
    desk.button("Edit", desk.row("timeout")).click()
    desk.enter({"Value": "200", "Comment": "in ms"})
    expect(desk.dialog.locator(".place.production")).to_be_visible()
    portal.do("PUT", f"{path}/items/timeout",
              {"key": "timeout", "value": "100", "comment": "theirs", "type": 1})
    desk.expect_refusal("Save", "changed the comment to “theirs”")
    desk.confirm("Save")
    assert items_in(portal, path) == {"timeout": "200", key: " 8 "}
    assert items_in(portal, path, "comment") == {"timeout": "in ms", key: "per node"}

    expect(desk.row("timeout")).to_contain_text("Item changed")
    desk.perform("Revoke change", "Revoke change", row=key)
    desk.perform("Delete", "Delete", row="timeout")
    assert not items_in(portal, path)
    expect(desk.row("timeout")).to_contain_text("Item deleted")
    desk.perform("Revoke change", "Revoke change", row="timeout")
    item = portal.do("GET", f"{path}/items/timeout")
    assert (item["value"], item["comment"], item["type"]) == ("100", "in ms", 1), item

    portal.put(path, {"retries": "3"})
    desk.open(f"apollo/items?app={app}&env=PRO&filter=IN+MS")
    expect(desk.field("Filter items")).to_have_value("IN MS")
    expect_values(desk, {"timeout": "100"})
    desk.perform("Revoke all changes", "Revoke all changes")
    assert items_in(portal, path) == {"timeout": "100"}
    desk.link("History").click()
    expect(desk.main.locator(".diff")).to_have_count(4)
    expect(desk.main.locator(".diff").nth(2).locator("ins")).to_have_text("timeout = 200")


def edit_text_beside_someone_else(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    path = path_of(app)
    for key, value in {"first": "1", **UNUSUAL, "cache": r"C:\new"}.items():
        portal.do("POST", f"{path}/items", {"key": key, "value": value})
    desk.open(f"apollo/items?app={app}&env=DEV")
    desk.button("Edit as text").click()
    desk.field("Content", desk.dialog).press("Control+End")
    desk.page.keyboard.insert_text("er\nadded")
    expect(desk.dialog).to_contain_text("Syntax error in line 7")
    desk.page.keyboard.insert_text(r"=a\nb")
    portal.put(path, {"first": "2"})
    desk.expect_refusal("Save", "merged into your text")
    desk.confirm_without_a_response("Save")
    desk.expect_refusal("Save", "already has this content")
    desk.confirm("Save")
    assert items_in(portal, path) == {"first": "2", **UNUSUAL, "cache": r"C:\newer",
                                      "added": "a\nb"}


def create_an_app_with_a_file_and_a_key(desk: Desk, portal: Portal) -> None:
    app = fresh()
    desk.open("apollo")
    desk.perform("Create app", "Create", {"App ID": app, "Name": "Shop"})
    desk.button("Create namespace").click()
    desk.enter({"Name": "routes"})
    desk.field("Format", desk.dialog).select_option("json")
    desk.confirm("Create")
    desk.button("Edit as text").click()
    desk.enter({"Content": '{\n"a": }'})
    desk.expect_refusal("Save", "syntax error")
    expect(desk.dialog).to_contain_text("Syntax error in line 2")
    desk.enter({"Content": '{"a": 1,\n"a": 2}'})
    expect(desk.dialog).to_contain_text("Line 2 repeats the key a")
    desk.enter({"Content": '{"a": 1}'})
    desk.confirm("Save")
    assert items_in(portal, path_of(app, "routes.json")) == {"content": '{"a": 1}'}
    assert not portal.do("GET", path_of(app, "routes.json"))["isPublic"]

    desk.link(app).click()
    desk.link("Access keys").click()
    desk.perform("Create access key", "Create")
    keys = f"/apps/{app}/envs/DEV/accesskeys"
    desk.button("Show secret").click()
    expect(desk.main).to_contain_text(portal.do("GET", keys)[0]["secret"])
    for state, status in (("Enforced", 401), ("Disabled", 404)):
        desk.button("Edit").click()
        desk.field("State", desk.dialog).select_option(label=state)
        desk.confirm("Save")
        assert portal.node.ask("GET", f"/configs/{app}/default/application").status == status
        expect(desk.row(state)).to_be_visible()
    desk.perform("Delete", "Delete")
    assert portal.do("GET", keys) == []


def inherit_and_override(desk: Desk, portal: Portal) -> None:
    owner, app, name = portal.new_app(), portal.new_app(), fresh("redis")
    desk.open(f"apollo/app?app={owner}")
    desk.button("Create namespace").click()
    desk.enter({"Name": name})
    desk.field("Type", desk.dialog).select_option("public")
    desk.confirm("Create")
    portal.release(path_of(owner, name), {"host": "cache-1", "port": "6379"})
    portal.put(path_of(owner, name), {"port": "not published"})
    portal.do("POST", "/namespaces", [
        {"appId": app, "env": "DEV", "clusterName": "default", "appNamespaceName": name}])
    portal.release(path_of(app, name), {"database": "4"})

    desk.open(f"apollo/app?app={app}")
    desk.perform("Create cluster", "Create", {"Name": "east"})
    expect(desk.link("DEV · east")).to_have_attribute("aria-current", "page")
    desk.perform("Associate public namespace", "Create")
    expect_values(desk, served(portal, app, f"east/{name}"))
    expect(desk.row("database")).to_contain_text(f"Inherited from {app} › default")
    desk.perform("Override", "Save", {"Value": "cache-2"}, row="host")
    expect(desk.row("host")).to_contain_text(f"Overrides {owner} › default: cache-1")
    desk.button("Publish").click()
    # A cluster's first release ends the fallback to the default cluster.
    expect(desk.dialog.locator("del").first).to_have_text("database = 4")
    desk.confirm("Publish")
    assert served(portal, app, f"east/{name}") == {"host": "cache-2", "port": "6379"}
    expect_values(desk, served(portal, app, f"east/{name}"))


def edit_an_inherited_file(desk: Desk, portal: Portal) -> None:
    owner, app = portal.new_app(), portal.new_app()
    name = portal.new_namespace(owner, fresh("routes"), "yaml", public=True)
    portal.release(path_of(owner, name), {"content": "a: 1\n"})
    branch = portal.do("POST", f"{path_of(owner, name)}/branches")["clusterName"]
    portal.do("POST", f"/envs/DEV/apps/{owner}/clusters", {"appId": owner, "name": "east"})
    portal.do("POST", "/namespaces", [
        {"appId": app, "env": "DEV", "clusterName": "default", "appNamespaceName": name}])
    for page, path in ((f"gray?app={owner}", path_of(owner, name, branch)),
                       (f"items?app={owner}&cluster=east", path_of(owner, name, "east")),
                       (f"items?app={app}", path_of(app, name))):
        desk.open(f"apollo/{page}&env=DEV&name={name}")
        expect(desk.button("Override")).to_be_visible()
        desk.button("Edit as text").click()
        desk.field("Content", desk.dialog).press("Control+End")
        desk.page.keyboard.insert_text("b: 2")
        desk.confirm("Save")
        assert items_in(portal, path) == {"content": "a: 1\nb: 2"}, page
        expect(desk.button("Override")).to_have_count(0)


def assign_mistyped_roles(desk: Desk, portal: Portal) -> None:
    app, user = portal.new_app(), desk.name("releaser")
    desk.cluster.add_user(user, {})
    desk.open("accounts/roles")
    desk.button("Assign a role").click()
    for role, warning in (("ReleaseNamespace+shpo+application", "app shpo does not exist"),
                          (f"ReleaseNamespace+{app}", "no role of this form"),
                          (f"ReleaseNamespace+{app}+aplication", "aplication does not exist"),
                          (f"ModifyNamespacesInCluster+{app}+PRO+west", "cluster west")):
        desk.enter({"Role": f"apollo/{role}", "User": user})
        desk.expect_refusal("Assign role", warning)
    role = f"apollo/ReleaseNamespace+{app.upper()}+application+pro"
    desk.enter({"Role": role})
    desk.confirm("Assign role")
    roles = desk.cluster.api("GET", "/nacos/v3/auth/role/list",
                             {"username": user, "pageNo": 1, "pageSize": 9})
    assert {row["role"] for row in roles["pageItems"]} == {user, role}, roles


def require_a_key_in_strict_mode(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    portal.release(path_of(app), {"timeout": "100"})
    assert portal.node.ask("GET", f"/configs/{app}/default/application").status == 401
    desk.open(f"apollo/client?app={app}&env=DEV")
    expect(desk.main).to_contain_text("clients get 401")
    expect(desk.row("timeout")).to_have_count(0)
    desk.link(app).click()
    desk.button("Create namespace").click()
    expect(desk.dialog).to_contain_text("each with its own access key")
    desk.confirm("Cancel")
    desk.link("Access keys").click()
    desk.perform("Create access key", "Create")
    desk.button("Edit").click()
    expect(desk.dialog).to_contain_text("Strict mode rejects")
    desk.field("State", desk.dialog).select_option("enforced")
    desk.confirm("Save")
    desk.open(f"apollo/client?app={app}&env=DEV")
    expect(desk.row("timeout")).to_be_visible()
    expect(desk.main).to_contain_text("only clients with an access key")

    desk.cluster.add_user(app, {})
    with desk.other(app) as guest:
        for page, label in (("items", "Items"), ("releases", "Releases")):
            guest.open(f"apollo/{page}?app={app}&env=DEV")
            expect(guest.link(label)).to_have_attribute("aria-current", "page")
            expect(guest.main.locator(".notice.bad:visible")).to_have_text(["Access is denied"])
            expect(guest.main.get_by_text("Loading…")).to_be_hidden()


def compare_and_synchronize(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    portal.do("POST", f"/envs/PRO/apps/{app}/clusters", {"appId": app, "name": "east"})
    production = path_of(app, env="PRO")
    portal.put(path_of(app), {"timeout": "200", "debug": "true"})
    portal.release(production, {"timeout": "100", "replicas": "3"})
    desk.open(f"apollo/compare?app={app}&env=DEV")
    expect(desk.row("timeout").get_by_role("cell")).to_have_text(
        ["", "timeout", "200", "100", "No such item"])
    desk.row("timeout").get_by_role("checkbox").check()
    desk.button("Synchronize to all of them").click()
    expect(desk.dialog.locator(".place.production")).to_be_visible()
    portal.put(production, {"timeout": "150"})
    desk.expect_refusal("Synchronize", "Someone else has changed this")
    expect(desk.dialog.locator("del").first).to_have_text("timeout = 150")
    desk.confirm("Synchronize")
    assert items_in(portal, production) == {"timeout": "200", "replicas": "3"}
    assert items_in(portal, path_of(app, cluster_name="east", env="PRO")) == {"timeout": "200"}
    expect(desk.row("timeout")).to_have_count(0)
    desk.field("Compare").select_option("served")
    expect(desk.row("timeout").locator(".item-value")).to_have_text(["100", "100"])


def release_through_a_gray_branch(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    path, canary = path_of(app), "default/application?ip=10.1.2.3&label=canary"
    first = portal.release(path, {"color": "red", "size": "2"})
    served(portal, app, "default/application?ip=10.1.2.4")
    desk.open(f"apollo/gray?app={app}&env=DEV")
    desk.perform("Create gray branch", "Create")
    desk.perform("Override", "Save", {"Value": "blue"}, row="color")
    desk.perform("Add rule", "Save", {"Client addresses": "10.9.9.9"})
    desk.perform("Edit", "Save", {"Client labels": "canary"}, row="10.9.9.9")
    expect(desk.row("canary")).to_be_visible()
    desk.button("Publish").click()
    assert '"color":"blue"' in desk.run(desk.line("curl"), {"APOLLO_TOKEN": portal.token})
    desk.enter({"Release title": "by the page"})
    desk.expect_refusal("Publish", desk.t("The server already has this content."))
    desk.confirm("Publish")
    assert served(portal, app) == first["configurations"]
    expect_values(desk, served(portal, app, canary))
    expect(desk.row("10.1.2.3")).to_contain_text("by the page")
    desk.inspect()
    desk.open(f"apollo/client?app={app}&env=DEV&label=canary")
    expect(desk.field("Client label")).to_be_visible()
    expect_values(desk, served(portal, app, canary))

    desk.open(f"apollo/gray?app={app}&env=DEV")
    desk.button("Merge and publish").click()
    desk.field("Delete the branch", desk.dialog).uncheck()
    desk.confirm("Merge and publish")
    merged = portal.do("GET", f"{path}/releases/latest")
    assert merged["configurations"] == {"color": "blue", "size": "2"}, merged
    assert merged["dataChangeCreatedBy"] == USER, merged
    desk.perform("Delete", "Delete", row="canary")
    assert portal.do("GET", f"{path}/gray")["rules"] == []
    expect(desk.row("canary")).to_have_count(0)
    desk.perform("Abandon branch", "Abandon branch")
    assert portal.ask("GET", f"{path}/gray").status == 404
    served(portal, app, canary)
    desk.link("Instances").click()
    expect(desk.row("10.1.2.3")).to_contain_text(desk.t("In effect") + merged["name"])
    expect(desk.row("10.1.2.4")).to_contain_text(desk.t("Outdated") + first["name"])


def find_an_item_of_a_branch(desk: Desk, portal: Portal) -> None:
    app = portal.new_app()
    branch = portal.do("POST", f"{path_of(app)}/branches")["clusterName"]
    portal.put(path_of(app, cluster_name=branch), {"broker": "Kafka-7", "other": "1"})
    desk.open("apollo")
    desk.page.locator(".omnibox input").fill("kAFKA-7")
    desk.page.get_by_role("option").filter(has_text="broker").click()
    expect(desk.link("Gray branch")).to_have_attribute("aria-current", "page")
    expect_values(desk, {"broker": "Kafka-7"})
    desk.perform("Merge and publish", "Merge and publish")
    expect(desk.button("Create gray branch")).to_be_visible()
    assert served(portal, app) == {"broker": "Kafka-7", "other": "1"}
