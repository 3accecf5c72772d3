"""The search box in the header."""

import json
import re

from playwright.sync_api import Locator, expect

from console.crowd import FOR_AN_HOUR
from console.desk import Desk

NAMESPACE = "/nacos/v3/console/core/namespace"


def box_of(desk: Desk) -> Locator:
    return desk.page.get_by_role("banner").get_by_role("combobox")


def hits(desk: Desk, title: str) -> Locator:
    results = desk.page.get_by_role("listbox")
    return results.get_by_role("group", name=desk.t(title), exact=True).get_by_role("option")


def publish(desk: Desk, space: str, group: str, name: str) -> None:
    desk.cluster.api("POST", "/nacos/v3/admin/cs/config",
                     {"namespaceId": space, "groupName": group, "dataId": name, "content": "x"})


def register(desk: Desk, group: str, name: str) -> None:
    desk.cluster.api("POST", "/nacos/v3/admin/ns/instance", {
        "groupName": group, "serviceName": name, "ip": "127.0.0.1", "port": 9,
        "metadata": FOR_AN_HOUR}, node=0)


def calls_of(desk: Desk) -> list[str]:
    """Fills up with the targets of the page's requests."""
    targets: list[str] = []
    desk.page.on("request", lambda sent: targets.append(json.loads(sent.post_data or "")["target"])
                 if sent.url.endswith("/api/call") else None)
    return targets


def find_anything_by_keyboard(desk: Desk) -> None:
    word = desk.name("needle")
    desk.cluster.consul.put(f"/v1/kv/{word}-<img src=x>".replace(" ", "%20"), "x")
    register(desk, "SEARCH", f"the-{word}")
    for name in (f"a-{word}", word):
        publish(desk, "public", "SEARCH", name)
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
    nothing = desk.page.get_by_text(desk.t("No matches. The search is case-sensitive."))
    expect(nothing).to_be_visible()
    keys.press("Escape")
    expect(nothing).to_be_hidden()


def requests_and_results_are_limited(desk: Desk) -> None:
    word, spaces = desk.name("straw"), [desk.name("zone") for _ in range(11)]
    for space in spaces:
        desk.cluster.api("POST", NAMESPACE, {"customNamespaceId": space, "namespaceName": space},
                         node=0)
    for number in range(8):
        publish(desk, spaces[-1], "SEARCH", f"{word}.{number}")
    desk.open(f"services?namespace={spaces[-1]}")
    targets = calls_of(desk)
    box_of(desk).fill(word)
    expect(hits(desk, "Configs")).to_have_count(7)
    expect(desk.page.get_by_role("banner")).to_contain_text("Not all namespaces were searched.")
    assert sum("/service/list" in target for target in targets) == 10, targets
    hits(desk, "Configs").filter(has_text=f"All matches in {spaces[-1]}").click()
    expect(desk.row(word)).to_have_count(8)
    for space in spaces:
        desk.cluster.api("DELETE", NAMESPACE, {"namespaceId": space}, node=0)


def only_what_the_user_can_read_is_found(desk: Desk) -> None:
    word, user = desk.name("secret"), desk.name("seeker")
    desk.cluster.consul.put(f"/v1/kv/{word}", "x")
    for group in ("MINE", "THEIRS"):
        register(desk, group, word)
        publish(desk, "public", group, word)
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


TASKS = [find_anything_by_keyboard]
OPEN = [requests_and_results_are_limited]
GUARDED = [only_what_the_user_can_read_is_found]
