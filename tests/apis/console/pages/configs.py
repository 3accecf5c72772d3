"""Helpers for the pages of configs."""

import contextlib
import hashlib
import http.client
import urllib.parse
from collections.abc import Iterator
from typing import Any

from playwright.sync_api import Locator, expect

from apis.console.cluster import MAX_WAIT_S
from apis.console.desk import Desk

CONFIG = "/nacos/v3/console/cs/config"
NAMESPACE = "/nacos/v3/console/core/namespace"
Key = dict[str, str]


def new_space(desk: Desk, name: str = "") -> str:
    space = desk.name("space")
    desk.cluster.api("POST", NAMESPACE,
                     {"customNamespaceId": space, "namespaceName": name or space})
    return space


def key_of(space: str, data_id: str, group: str = "orders") -> Key:
    return {"namespaceId": space, "groupName": group, "dataId": data_id}


def put(desk: Desk, key: Key, content: str, **more: str) -> Key:
    desk.cluster.api("POST", CONFIG, {**key, "content": content, **more})
    return key


def stored(desk: Desk, key: Key) -> Any:
    return desk.cluster.api("GET", CONFIG, key)


def visit(desk: Desk, sub: str, key: Key) -> None:
    desk.open(f"configs/{sub}?" + urllib.parse.urlencode(
        {"namespace": key["namespaceId"], "group": key["groupName"], "dataId": key["dataId"]}))
    expect(desk.page.get_by_role("heading", level=1)).to_have_text(key["dataId"])


def editor(desk: Desk) -> Locator:
    return desk.field("Content").and_(desk.main.locator(".cm-content"))


def edit(desk: Desk, key: Key, content: str) -> None:
    visit(desk, "edit", key)
    desk.overwrite(editor(desk), content)


def expect_diff(desk: Desk, gone: list[str], come: list[str]) -> None:
    expect(desk.dialog.locator("del")).to_have_text(gone)
    expect(desk.dialog.locator("ins")).to_have_text(come)


def expect_found(desk: Desk, names: list[str]) -> None:
    expect(desk.main.locator("td > a")).to_have_text(names)


def says(desk: Desk, english: str, **values: object) -> Locator:
    return desk.page.get_by_text(desk.t(english, **values))


def branch(desk: Desk, name: str) -> Locator:
    return desk.main.locator(".tree").get_by_title(name, exact=True)


@contextlib.contextmanager
def listening(desk: Desk, key: Key, address: str, content: str) -> Iterator[None]:
    """A long poll from that loopback address, of a client that has this content."""
    md5 = hashlib.md5(content.encode()).hexdigest()
    watch = "\x02".join([key["dataId"], key["groupName"], md5, key["namespaceId"]]) + "\x01"
    port = int(desk.cluster.nodes[-1].address.rpartition(":")[2])
    client = http.client.HTTPConnection("127.0.0.1", port, MAX_WAIT_S, (address, 0))
    with contextlib.closing(client):
        client.request("POST", "/nacos/v1/cs/configs/listener",
                       urllib.parse.urlencode({"Listening-Configs": watch}),
                       {"Content-Type": "application/x-www-form-urlencoded",
                        "Long-Pulling-Timeout": "60000",
                        "Authorization": f"Bearer {desk.cluster.token}"})
        yield


def choose_archive(desk: Desk, content: bytes) -> None:
    desk.field("ZIP archive", desk.dialog).set_input_files(
        {"name": "in.zip", "mimeType": "application/zip", "buffer": content})
