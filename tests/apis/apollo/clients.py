"""Requests of Apollo's config clients."""

import base64
import hashlib
import hmac
from typing import Any
from urllib.parse import urlencode

from apis.apollo.shared import USER, Portal
from harness.support.api_nodes import Node


def read(node: Node, path: str, **query: object) -> Any:
    answer = node.ask("GET", f"{path}?{urlencode(query)}")
    assert answer.status == 200, f"{path} {query}: {answer.status} {answer.text}"
    return answer.json


def values(node: Node, path: str, **query: object) -> Any:
    return read(node, path, **query)["configurations"]


def status(node: Node, path: str, **query: object) -> int:
    return node.ask("GET", f"{path}?{urlencode(query)}").status


def associate(portal: Portal, app: str, name: str) -> None:
    portal.do("POST", f"/namespaces?operator={USER}", [
        {"appId": app, "env": "DEV", "clusterName": "default", "appNamespaceName": name}])


def homepages(node: Node, path: str = "/services/config") -> list[str]:
    return [each["homepageUrl"] for each in node.ask("GET", path).json]


def signature(stamp: int, target: str, secret: str) -> str:
    digest = hmac.digest(secret.encode(), f"{stamp}\n{target}".encode(), hashlib.sha1)
    return base64.b64encode(digest).decode()
