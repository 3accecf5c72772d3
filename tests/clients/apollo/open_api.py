"""Each method of Java's apollo-openapi, by a consumer. The checks build on each other."""

import json
from collections.abc import Callable
from typing import Any

from apis.apollo.shared import USER, Portal, fresh
from clients.apollo.readers import await_equal
from clients.support.adapter import Adapter, SdkError
from harness.support.api_nodes import Node
from harness.support.apollo_api import new_consumer

BY_USER = {"dataChangeCreatedBy": USER, "dataChangeLastModifiedBy": USER}
# The library sends the last two in Base64, which then has a `/` and a `+`.
KEYS = ["plain.key", "with space 中文", "a/b???", "a\\b>>>"]


def has(value: Any, /, **wanted: object) -> None:
    assert value and {name: value.get(name) for name in wanted} == wanted, f"{value}: {wanted}"


class OpenApi:
    """It calls the first node; the client that is to be counted reads at the last."""

    def __init__(self, name: str, nodes: list[Node], library: Adapter) -> None:
        self._name, self._nodes, self._library = name, nodes, library
        self._app = fresh()
        self._cluster = self._app, "DEV", "default"
        self._namespace = *self._cluster, "application"
        self._called: set[str] = set()

    def _call(self, method: str, *arguments: object, client: str = "") -> Any:
        self._called.add(op := f"{method}/{len(arguments)}")
        return self._library.call(op, client or self._name, arguments=arguments)

    def _refused(self, words: str, method: str, *arguments: object, client: str = "") -> None:
        try:
            self._call(method, *arguments, client=client)
        except SdkError as problem:
            assert words in str(problem), problem
        else:
            raise AssertionError(f"{method} is not refused")

    def library_makes_an_app(self) -> None:
        node, app = self._nodes[0], self._app
        token = new_consumer(Portal(node), fresh("consumer"), may_create=True)
        self._library.call("connect", self._name, url=node.url, token=token)
        self._library.call("connect", "stranger", url=node.url, token="no token")
        assert self._call("getToken") == token
        assert self._call("getPortalUrl") == node.url
        self._refused("401", "getAllApps", client="stranger")
        organization = {"orgId": "SHOPS", "orgName": "All shops"}
        Portal(node).do("POST", "/server/portal-db/config",
                        {"key": "organizations", "value": json.dumps([organization])})
        assert self._call("getOrganizations") == [organization]
        wanted = {"assignAppRoleToSelf": True, "admins": [USER], "app": {
            "appId": app, "name": "Läden", "ownerName": USER, "ownerEmail": "owner@example.com",
            **organization}}
        self._call("createApp", wanted)
        self._refused("app already exists", "createApp", wanted)
        (made,) = self._call("getAppsByIds", [app, "absent"])
        has(made, appId=app, name="Läden", ownerName=USER, **organization)
        assert made["dataChangeCreatedTime"]
        assert made in self._call("getAllApps")
        assert self._call("getAuthorizedApps") == [made]

    def library_makes_clusters_and_namespaces(self) -> None:
        app = self._app
        has(self._call("createCluster", "PRO", {"appId": app, "name": "east", **BY_USER}),
            name="east")
        has(self._call("getCluster", app, "PRO", "east"), name="east", dataChangeCreatedBy=USER)
        self._refused("404", "getCluster", app, "DEV", "east")
        assert {each["env"]: set(each["clusters"]) for each in self._call(
            "getEnvClusterInfo", app)} == {"DEV": {"default"}, "PRO": {"default", "east"}}
        has(self._call("createAppNamespace", {"appId": app, "name": "menu", "format": "json",
                                              **BY_USER}), name="menu.json", isPublic=False)
        has(self._call("getNamespace", app, "PRO", "east", "menu.json"), format="json", items=[])
        has(self._call("getNamespaceLock", *self._namespace), isLocked=False)

    def library_edits_items(self) -> None:
        at = self._namespace
        for key in KEYS:
            item = {"key": key, "value": "1", "comment": "why", **BY_USER}
            assert self._call("getItem", *at, key) is None
            self._refused("404", "updateItem", *at, item)
            has(self._call("createItem", *at, item), **item)
            self._refused("item already exists", "createItem", *at, item)
            self._call("updateItem", *at, item | {"value": "2"})
            has(self._call("getItem", *at, key), key=key, value="2")
            self._call("removeItem", *at, key, USER)
            assert self._call("getItem", *at, key) is None
            for value in ("3", "4"):
                self._call("createOrUpdateItem", *at, item | {"value": value})
                has(self._call("getItem", *at, key), value=value)
        page = self._call("findItemsByNamespace", *at, 1, 3)
        has(page, page=1, size=3, total=4)
        assert [each["key"] for each in page["content"]] == KEYS[3:]
        whole = self._call("getNamespace", *at)
        assert [each["key"] for each in whole["items"]] == KEYS
        assert self._call("getNamespace", *at, False) == whole | {"items": []}
        assert self._call("getNamespaces", *self._cluster)[0] == whole
        assert [(each["namespaceName"], each["items"]) for each in self._call(
            "getNamespaces", *self._cluster, False)] == [("application", []), ("menu.json", [])]

    def library_releases_and_rolls_back(self) -> None:
        at, title = self._namespace, {"releaseTitle": "first", "releasedBy": USER}
        assert self._call("getLatestActiveRelease", *at) is None
        first = self._call("publishNamespace", *at, title | {"releaseComment": "why"})
        has(first, name="first", comment="why", configurations=dict.fromkeys(KEYS, "4"))
        self._call("removeItem", *at, KEYS[0], USER)
        second = self._call("publishNamespace", *at, title | {"isEmergencyPublish": True})
        has(self._call("getLatestActiveRelease", *at), id=second["id"],
            configurations=dict.fromkeys(KEYS[1:], "4"))
        self._call("rollbackRelease", "DEV", second["id"], USER)
        assert self._call("getLatestActiveRelease", *at) == first
        self._refused("only one active release", "rollbackRelease", "DEV", first["id"], USER)

    def library_counts_instances(self) -> None:
        assert self._call("getInstanceCountByNamespace", *self._namespace) == 0
        read = self._nodes[-1].ask("GET", f"/configs/{self._app}/default/application?ip=127.0.0.9")
        assert read.status == 200, read
        await_equal(1, lambda: self._call("getInstanceCountByNamespace", *self._namespace),
                    "the count of instances")

    def library_has_no_other_method(self) -> None:
        methods = set(self._library.call("methods"))
        assert self._called == methods, methods - self._called

    def checks(self) -> list[Callable[[], None]]:
        return [self.library_makes_an_app, self.library_makes_clusters_and_namespaces,
                self.library_edits_items, self.library_releases_and_rolls_back,
                self.library_counts_instances, self.library_has_no_other_method]
