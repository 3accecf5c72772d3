"""Each method of Java's apollo-openapi, by a consumer."""

import json
from typing import Any

import pytest

from apis.apollo.shared import USER, Portal, fresh
from clients.apollo.programs import Programs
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

    def __init__(self, nodes: list[Node], library: Adapter) -> None:
        self.nodes, self.library = nodes, library
        self.app = fresh()
        self.cluster = self.app, "DEV", "default"
        self.namespace = *self.cluster, "application"
        self.called: set[str] = set()

    def call(self, method: str, *arguments: object, client: str = "main") -> Any:
        self.called.add(op := f"{method}/{len(arguments)}")
        return self.library.call(op, client, arguments=arguments)

    def refused(self, words: str, method: str, *arguments: object, client: str = "main") -> None:
        with pytest.raises(SdkError, match=words):
            self.call(method, *arguments, client=client)


def create_an_app(api: OpenApi) -> None:
    node, app = api.nodes[0], api.app
    token = new_consumer(Portal(node), fresh("consumer"), may_create=True)
    api.library.call("connect", url=node.url, token=token)
    api.library.call("connect", "stranger", url=node.url, token="no token")
    assert api.call("getToken") == token
    assert api.call("getPortalUrl") == node.url
    api.refused("401", "getAllApps", client="stranger")
    organization = {"orgId": "SHOPS", "orgName": "All shops"}
    Portal(node).do("POST", "/server/portal-db/config",
                    {"key": "organizations", "value": json.dumps([organization])})
    assert api.call("getOrganizations") == [organization]
    wanted = {"assignAppRoleToSelf": True, "admins": [USER], "app": {
        "appId": app, "name": "Läden", "ownerName": USER, "ownerEmail": "owner@example.com",
        **organization}}
    api.call("createApp", wanted)
    api.refused("app already exists", "createApp", wanted)
    (made,) = api.call("getAppsByIds", [app, "absent"])
    has(made, appId=app, name="Läden", ownerName=USER, **organization)
    assert made["dataChangeCreatedTime"]
    assert made in api.call("getAllApps")
    assert api.call("getAuthorizedApps") == [made]


def create_clusters_and_namespaces(api: OpenApi) -> None:
    app = api.app
    has(api.call("createCluster", "PRO", {"appId": app, "name": "east", **BY_USER}),
        name="east")
    has(api.call("getCluster", app, "PRO", "east"), name="east", dataChangeCreatedBy=USER)
    api.refused("404", "getCluster", app, "DEV", "east")
    assert {each["env"]: set(each["clusters"]) for each in api.call(
        "getEnvClusterInfo", app)} == {"DEV": {"default"}, "PRO": {"default", "east"}}
    has(api.call("createAppNamespace", {"appId": app, "name": "menu", "format": "json",
                                        **BY_USER}), name="menu.json", isPublic=False)
    has(api.call("getNamespace", app, "PRO", "east", "menu.json"), format="json", items=[])
    has(api.call("getNamespaceLock", *api.namespace), isLocked=False)


def edit_items(api: OpenApi) -> None:
    at = api.namespace
    for key in KEYS:
        item = {"key": key, "value": "1", "comment": "why", **BY_USER}
        assert api.call("getItem", *at, key) is None
        api.refused("404", "updateItem", *at, item)
        has(api.call("createItem", *at, item), **item)
        api.refused("item already exists", "createItem", *at, item)
        api.call("updateItem", *at, item | {"value": "2"})
        has(api.call("getItem", *at, key), key=key, value="2")
        api.call("removeItem", *at, key, USER)
        assert api.call("getItem", *at, key) is None
        for value in ("3", "4"):
            api.call("createOrUpdateItem", *at, item | {"value": value})
            has(api.call("getItem", *at, key), value=value)
    page = api.call("findItemsByNamespace", *at, 1, 3)
    has(page, page=1, size=3, total=4)
    assert [each["key"] for each in page["content"]] == KEYS[3:]
    whole = api.call("getNamespace", *at)
    assert [each["key"] for each in whole["items"]] == KEYS
    assert api.call("getNamespace", *at, False) == whole | {"items": []}
    assert api.call("getNamespaces", *api.cluster)[0] == whole
    assert [(each["namespaceName"], each["items"]) for each in api.call(
        "getNamespaces", *api.cluster, False)] == [("application", []), ("menu.json", [])]


def release_and_roll_back(api: OpenApi) -> None:
    at, title = api.namespace, {"releaseTitle": "first", "releasedBy": USER}
    assert api.call("getLatestActiveRelease", *at) is None
    first = api.call("publishNamespace", *at, title | {"releaseComment": "why"})
    has(first, name="first", comment="why", configurations=dict.fromkeys(KEYS, "4"))
    api.call("removeItem", *at, KEYS[0], USER)
    second = api.call("publishNamespace", *at, title | {"isEmergencyPublish": True})
    has(api.call("getLatestActiveRelease", *at), id=second["id"],
        configurations=dict.fromkeys(KEYS[1:], "4"))
    api.call("rollbackRelease", "DEV", second["id"], USER)
    assert api.call("getLatestActiveRelease", *at) == first
    api.refused("only one active release", "rollbackRelease", "DEV", first["id"], USER)


def count_instances(api: OpenApi) -> None:
    assert api.call("getInstanceCountByNamespace", *api.namespace) == 0
    read = api.nodes[-1].ask("GET", f"/configs/{api.app}/default/application?ip=127.0.0.9")
    assert read.status == 200, read
    await_equal(1, lambda: api.call("getInstanceCountByNamespace", *api.namespace),
                "the count of instances")


@pytest.mark.usefixtures("readers")
def test_every_method_of_the_library(nodes: list[Node], programs: Programs) -> None:
    """The readers add applications and instances that the consumer must not get."""
    api = OpenApi(nodes, programs.java("openapi", "openapi.Caller", nodes[0].url, {}))
    create_an_app(api)
    create_clusters_and_namespaces(api)
    edit_items(api)
    release_and_roll_back(api)
    count_instances(api)
    methods = set(api.library.call("methods"))
    assert api.called == methods, methods - api.called
