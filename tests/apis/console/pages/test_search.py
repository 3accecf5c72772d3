"""The search box in the header."""

import json
import re
import zipfile
from typing import Any

from playwright.sync_api import Browser, Locator, expect

from apis.apollo.shared import path_of
from apis.console.cluster import MAX_WAIT_S
from apis.console.crowd import FOR_AN_HOUR
from apis.console.desk import Desk, Look
from apis.console.pages.apollo_apps import desk_with_apollo
from apis.console.pages.configs import CONFIG, NAMESPACE, key_of, listening, put
from apis.console.variants import daily_task, with_accounts, without_accounts
from harness.support.server import wait_until

SEARCH = "/nacos/v3/console/search"


def box_of(desk: Desk) -> Locator:
    return desk.page.get_by_role("banner").get_by_role("combobox")


def hits(desk: Desk, title: str) -> Locator:
    results = desk.page.get_by_role("listbox")
    return results.get_by_role("group", name=desk.t(title), exact=True).get_by_role("option")


def register(desk: Desk, group: str, name: str, **more: str) -> None:
    desk.cluster.api("POST", "/nacos/v3/admin/ns/instance", {
        "groupName": group, "serviceName": name, "ip": "127.0.0.1", "port": 9,
        "metadata": FOR_AN_HOUR, **more}, node=0)


def calls_of(desk: Desk) -> list[str]:
    """Fills up with the targets of the page's requests."""
    targets: list[str] = []
    desk.page.on("request", lambda sent: targets.append(json.loads(sent.post_data or "")["target"])
                 if sent.url.endswith("/api/call") else None)
    return targets


@daily_task(language_with_accounts="en")
def test_find_anything_by_keyboard(desk: Desk) -> None:
    word = desk.name("needle")
    desk.cluster.consul.put(f"/v1/kv/{word}-<img src=x>".replace(" ", "%20"), "x")
    register(desk, "SEARCH", f"the-{word}")
    for name in (f"a-{word}", word):
        put(desk, key_of("public", name, "SEARCH"), "x")
    desk.open("namespaces")
    keys = desk.page.keyboard
    keys.press("Control+k")
    keys.type(word)
    expect(hits(desk, "Configs")).to_have_text([f"{word} SEARCH · public",
                                                f"a-{word} SEARCH · public"])
    expect(hits(desk, "Services")).to_have_text([f"the-{word} SEARCH · public"])
    expect(hits(desk, "Consul keys with this prefix")).to_have_text([f"{word}-<img src=x>"])
    desk.inspect()
    for key in ("ArrowUp", "ArrowUp", "Enter"):
        keys.press(key)
    expect(desk.page.get_by_role("heading", level=1)).to_contain_text(f"the-{word}")
    expect(desk.page.get_by_role("listbox")).to_be_hidden()
    for title, address in (("Configs", "configs/edit"), ("Consul keys with this prefix", "kv/key")):
        box_of(desk).click()
        hits(desk, title).first.click()
        expect(desk.page).to_have_url(re.compile(f"#/{address}"))
        expect(desk.page.get_by_role("heading", level=1)).to_have_text(re.compile(f"^{word}"))
    box_of(desk).fill(f"{word}-absent")
    nothing = desk.page.get_by_text(desk.t("Nothing was found."))
    expect(nothing).to_be_visible()
    keys.press("Escape")
    expect(nothing).to_be_hidden()


@without_accounts
def test_all_namespaces_are_searched_in_any_case(desk: Desk) -> None:
    word, spaces = desk.name("Straw"), [desk.name("zone") for _ in range(12)]
    for space in spaces:
        put(desk, key_of(space, "hay", "SEARCH"), "x")
    for number in range(8):
        put(desk, key_of(spaces[-1], f"{word}.{number}", "SEARCH"), "x")
        register(desk, "SEARCH", f"{word}.{number}", namespaceId=spaces[-2])
    desk.open("namespaces")
    targets = calls_of(desk)
    for title, space in (("Services", spaces[-2]), ("Configs", spaces[-1])):
        box_of(desk).fill(word.swapcase())
        expect(hits(desk, title)).to_have_count(7)
        hits(desk, title).filter(has_text=f"All matches in {space}").click()
        expect(desk.page.get_by_role("heading", level=1)).to_have_text(title)
        expect(desk.row(word)).to_have_count(8)
    assert sum("/search?" in target for target in targets) <= 12, targets
    desk.button("Export").click()
    with desk.page.expect_download() as saved:
        desk.confirm("Export")
    with zipfile.ZipFile(saved.value.path()) as packed:
        assert sum(word in name for name in packed.namelist()) == 8
    query = {"namespaceId": spaces[-1], "dataId": f"*{word.swapcase()}*"}
    assert desk.cluster.api("GET", f"{CONFIG}/list", query, node=0)["totalCount"] == 0
    for wrong in ({"kind": "config"}, {"text": "a"}, {"kind": "config", "text": "a" * 601}):
        assert desk.cluster.ask("GET", SEARCH, wrong, node=0)[0] == 400, wrong


@without_accounts
def test_finds_addresses_and_applications(desk: Desk) -> None:
    app, address = desk.name("Checkout"), "127.0.0.77"
    name = "com.example.checkout.payment-gateway-production-datasource.properties"
    key = put(desk, key_of("public", name), "Pool", appName=app)
    register(desk, "SEARCH", "till", ip=address)
    desk.page.set_viewport_size({"width": 1366, "height": 800})
    desk.open(f"configs?namespace=public&app={app.lower()}&content=pOOL&group=ORD")
    expect(desk.row(name).get_by_text(app)).to_be_visible()
    assert desk.link(name).evaluate("(link) => link.scrollHeight <= link.clientHeight")
    box_of(desk).fill(app.upper())
    expect(hits(desk, "Configs by application")).to_have_text([f"{name} {app} · orders · public"])
    with listening(desk, key, address, "Pool"):
        wait_until(lambda: desk.cluster.api("GET", f"{CONFIG}/listener", key)["listenersStatus"],
                   MAX_WAIT_S, "the listener")
        for title, heading in (("Service instances", "till"),
                               ("Configs that this address listens to", name)):
            box_of(desk).fill(address)
            hits(desk, title).click()
            expect(desk.page.get_by_role("heading", level=1)).to_contain_text(heading)
            expect(desk.row(address)).to_be_visible()


@without_accounts
def test_finds_namespaces_that_were_never_created(desk: Desk) -> None:
    with_config, with_service, name = desk.name("prdo"), desk.name("stgae"), desk.name("lost")
    put(desk, key_of(with_config, name, "SEARCH"), "x")
    register(desk, "SEARCH", name, namespaceId=with_service)
    assert with_config not in str(desk.cluster.api("GET", f"{NAMESPACE}/list"))
    desk.open(f"configs?namespace=*&dataId={name}")
    expect(desk.row(name)).to_contain_text(with_config)
    desk.open("services")
    desk.field("Namespace").select_option(with_service)
    expect(desk.row(name)).to_be_visible()
    desk.open("namespaces")
    expect(desk.row(with_config)).to_contain_text("Not created")
    desk.perform("Create", "Create", row=with_config)
    assert desk.cluster.api("GET", NAMESPACE, {"namespaceId": with_config})["configCount"] == 1


@with_accounts
def test_only_what_the_user_can_read_is_found(desk: Desk) -> None:
    word, user = desk.name("secret"), desk.name("seeker")
    desk.cluster.consul.put(f"/v1/kv/{word}", "x")
    for group in ("MINE", "THEIRS"):
        register(desk, group, word)
        put(desk, key_of("public", word, group), "x")
    desk.cluster.add_user(user, {"public:MINE:*": "r"})
    with desk.other(user) as own:
        own.open("accounts")
        denied: list[str] = []
        own.page.on("response", lambda got: denied.append(got.url) if got.status == 403 else None)
        box_of(own).fill(word)
        for title in ("Configs", "Services"):
            expect(hits(own, title)).to_have_text([f"{word} MINE · public"])
        expect(own.page.get_by_role("listbox")).not_to_contain_text(re.compile("THEIRS|Consul"))
        assert not denied, denied


@with_accounts
def test_ignoring_case_widens_no_permission(desk: Desk) -> None:
    space, own, user = desk.name("hidden"), desk.name("own"), desk.name("narrow")
    for group, name in (("team", "app-Db"), ("team", "APP-db"), ("TEAM", "app-db")):
        put(desk, key_of(space, name, group), "x", appName=space)
    put(desk, key_of(own, "a", "team"), "x")
    register(desk, "team", "vault", namespaceId=space, ip="127.0.0.78")
    desk.cluster.add_user(user, {f"{space}:team*:config/app*": "r", f"{own}:*:*": "r"})
    login = {"Authorization": f"Bearer {desk.cluster.log_in(user)}"}

    def get(path: str, **query: str) -> Any:
        return desk.cluster.api("GET", path, query, login, node=0)

    assert get(f"{CONFIG}/list", namespaceId=space, groupName="team*", dataId="app*",
               ignoreCase="true")["totalCount"] == 1
    for kind, text in (("config", "app-db"), ("application", space)):
        assert get(SEARCH, kind=kind, text=text)["totals"] == [{"namespaceId": space, "count": 1}]
    assert get(SEARCH, kind="instance", text="127.0.0.78")["totals"] == []
    spaces = get(f"{NAMESPACE}/list", withUncreated="true")
    assert [row["namespace"] for row in spaces if "isCreated" in row] == [own]
    status, _ = desk.cluster.ask("GET", SEARCH, {"kind": "config", "text": "a"},
                                 {"Authorization": ""})
    assert status in (401, 403), status


def test_finds_apollo_apps_and_items(browser: Browser) -> None:
    with desk_with_apollo(browser, True, Look()) as (desk, portal):
        app = portal.new_app()
        portal.put(path_of(app, env="PRO"), {"readTimeout": "100"})
        desk.cluster.add_user("guest", {})
        with desk.other("guest") as guest:
            guest.open("namespaces")
            box_of(guest).fill(app.upper())
            expect(hits(guest, "Apollo apps")).to_contain_text(app)
        desk.open("namespaces")
        box_of(desk).fill("readtimeout")
        hits(desk, "Apollo items").click()
        expect(desk.row("readTimeout")).to_contain_text("100")
