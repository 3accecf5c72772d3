"""Servers that all tests share, each started at its first use, and ways to ask them.

A test works in applications of its own (`new_app`), and leaves every node running."""

import dataclasses
import functools
import itertools
from collections.abc import Mapping
from typing import Any

from harness.support.api_nodes import RUNNING, Node
from harness.support.http_client import Response

ADMIN_TOKEN = "a token for the tests"
SETTINGS = {"apollo.enabled": "true", "apollo.envs": "DEV,PRO",
            "apollo.admin-token": ADMIN_TOKEN, "storage.partitions": 2}
USER = "apollo"
_numbers = itertools.count(1)


def fresh(word: str = "app") -> str:
    """A name that no other test has."""
    return f"{word}-{next(_numbers)}"


@functools.cache
def single() -> Node:
    """Without accounts."""
    return RUNNING.start(1, SETTINGS, name="apollo")[0]


@functools.cache
def cluster() -> list[Node]:
    """Three, without accounts."""
    return RUNNING.start(3, SETTINGS, name="apollo-cluster")


def path_of(app: str, name: str = "application", cluster_name: str = "default",
            env: str = "DEV") -> str:
    """Of a namespace, below /openapi/v1."""
    return f"/envs/{env}/apps/{app}/clusters/{cluster_name}/namespaces/{name}"


@dataclasses.dataclass(frozen=True)
class Portal:
    """The Open API of one node, for one caller. Paths are below /openapi/v1."""
    node: Node
    token: str = ADMIN_TOKEN

    def ask(self, method: str, path: str, body: Any = None) -> Response:
        return self.node.ask(method, f"/openapi/v1{path}", body,
                             headers={"Authorization": self.token} if self.token else {})

    def do(self, method: str, path: str, body: Any = None) -> Any:
        """What has to succeed; its JSON."""
        answer = self.ask(method, path, body)
        assert answer.status == 200, f"{method} {path}: {answer.status} {answer.text}"
        return answer.json

    def refused(self, status: int, words: str, method: str, path: str, body: Any = None) -> None:
        answer = self.ask(method, path, body)
        assert answer.status == status and words in answer.text, (
            f"{method} {path}: {answer.status} {answer.text}")

    def new_app(self) -> str:
        app = fresh()
        self.do("POST", "/apps", {"assignAppRoleToSelf": True, "app": {
            "appId": app, "name": app, "orgId": "TEST1", "orgName": "Tests", "ownerName": USER,
            "ownerEmail": "owner@example.com", "dataChangeCreatedBy": USER}})
        return app

    def new_cluster(self, app: str, name: str, env: str = "DEV") -> None:
        self.do("POST", f"/envs/{env}/apps/{app}/clusters",
                {"appId": app, "name": name, "dataChangeCreatedBy": USER})

    def new_namespace(self, app: str, name: str, form: str = "properties",
                      public: bool = False) -> str:
        """Its name, with the suffix of a file."""
        return str(self.do("POST", f"/apps/{app}/appnamespaces", {
            "appId": app, "name": name, "format": form, "isPublic": public,
            "appendNamespacePrefix": False, "dataChangeCreatedBy": USER})["name"])

    def put(self, namespace: str, values: Mapping[str, str]) -> None:
        """`namespace` is of `path_of`."""
        for key, value in values.items():
            self.do("PUT", f"{namespace}/items/{key}?createIfNotExists=true", {
                "key": key, "value": value, "dataChangeCreatedBy": USER,
                "dataChangeLastModifiedBy": USER})

    def release(self, namespace: str, values: Mapping[str, str] | None = None) -> Any:
        self.put(namespace, values or {})
        return self.do("POST", f"{namespace}/releases",
                       {"releaseTitle": fresh("release"), "releasedBy": USER})
