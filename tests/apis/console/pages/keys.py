"""Helpers for the pages of Consul's keys."""

import base64
import urllib.parse
from typing import Any

from playwright.sync_api import Locator

from apis.console.cluster import Cluster
from apis.console.desk import Desk


def path_of(key: str) -> str:
    return f"/v1/kv/{urllib.parse.quote(key)}"


def stored(cluster: Cluster, key: str) -> dict[str, Any]:
    entry = cluster.consul.get(path_of(key))[0]
    return {**entry, "Value": base64.b64decode(entry["Value"] or "")}


def value_of(desk: Desk) -> Locator:
    return desk.main.locator("[data-value]")


def open_key(desk: Desk, key: str) -> None:
    desk.open(f"kv/key?key={urllib.parse.quote(key)}")
