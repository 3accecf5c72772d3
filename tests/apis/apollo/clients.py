"""Requests of Apollo's config clients."""

import base64
import hashlib
import hmac
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import urlencode

from apis.apollo.shared import USER, Portal
from harness.support import http_client
from harness.support.api_nodes import Node


def read(node: Node, path: str, **query: object) -> Any:
    answer = node.ask("GET", f"{path}?{urlencode(query)}")
    assert answer.status == 200, f"{path} {query}: {answer.status} {answer.text}"
    return answer.json


def values(node: Node, path: str, **query: object) -> Any:
    return read(node, path, **query)["configurations"]


def status(node: Node, path: str, **query: object) -> int:
    return node.ask("GET", f"{path}?{urlencode(query)}").status


def metric(node: Node, name: str) -> float:
    return http_client.metric(node.server, name)


@contextmanager
def stored_setting(portal: Portal, key: str, value: str) -> Iterator[None]:
    """Of PRO, in which few checks work."""
    path = "/server/envs/PRO/config-db/config"
    portal.do("POST", f"{path}?operator={USER}", {"key": key, "value": value, "cluster": "default"})
    try:
        yield
    finally:
        portal.do("DELETE", f"{path}?key={key}&cluster=default&operator={USER}")


def new_cluster(portal: Portal, app: str, name: str) -> None:
    portal.do("POST", f"/envs/DEV/apps/{app}/clusters",
              {"appId": app, "name": name, "dataChangeCreatedBy": USER})


def associate(portal: Portal, app: str, name: str) -> None:
    portal.do("POST", f"/namespaces?operator={USER}", [
        {"appId": app, "env": "DEV", "clusterName": "default", "appNamespaceName": name}])


def homepages(node: Node, path: str = "/services/config") -> list[str]:
    return [each["homepageUrl"] for each in node.ask("GET", path).json]


def signature(stamp: int, target: str, secret: str) -> str:
    digest = hmac.digest(secret.encode(), f"{stamp}\n{target}".encode(), hashlib.sha1)
    return base64.b64encode(digest).decode()
