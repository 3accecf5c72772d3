"""Applications, clusters, definitions, namespaces, access keys and stored settings."""

import json
import re
from typing import Any
from urllib.parse import quote

import pytest

from apis.apollo import shared
from apis.apollo.callers import guarded, new_user
from apis.apollo.releasing import setting
from apis.apollo.shared import USER, Portal, fresh, path_of
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until

BY = f"?operator={USER}"
PORTAL_DB, DEV_DB = "portal-db", "envs/DEV/config-db"
BAD_NAME = "Only digits, alphabets and symbol"


@pytest.fixture
def api(portal: Portal) -> Portal:
    return portal


def described(app: str, **other: Any) -> dict[str, Any]:
    return {"appId": app, "name": f"Name of {app}", "orgId": "TEST1", "orgName": "Tests",
            "ownerName": USER, "ownerEmail": "owner@example.com", **other}


def defined(app: str, name: str, **other: Any) -> dict[str, Any]:
    return {"appId": app, "name": name, "format": "properties", "dataChangeCreatedBy": USER,
            **other}


def wanted(app: str, name: str, cluster: str = "default") -> dict[str, str]:
    return {"appId": app, "env": "DEV", "clusterName": cluster, "appNamespaceName": name}


def names_in(api: Portal, app: str, cluster: str = "default", env: str = "DEV") -> list[str]:
    return [one["namespaceName"] for one in api.do(
        "GET", f"/envs/{env}/apps/{app}/clusters/{cluster}/namespaces?fillItemDetail=false")]


def below(app: str, cluster: str = "default") -> str:
    """The path of a cluster in the operations that name the application first."""
    return f"/apps/{app}/envs/DEV/clusters/{cluster}"


def served(api: Portal, app: str, name: str = "application", cluster: str = "default") -> Any:
    """What a client gets; None for 404."""
    answer = api.node.ask("GET", f"/configs/{app}/{cluster}/{name}")
    assert answer.status in (200, 404), answer
    return answer.json["configurations"] if answer.status == 200 else None


def settings_path(env: str) -> str:
    return f"/server/envs/{env}/config-db/config" if env else "/server/portal-db/config"


def test_an_application_is_created_found_and_updated() -> None:
    api, app = guarded(), fresh("Mixed.Case")
    api.do("POST", "/apps", {"app": described(app), "admins": [USER]})
    found = api.do("GET", f"/apps/{app.lower()}")
    assert described(app, dataChangeCreatedBy=USER).items() <= found.items(), found
    assert found in api.do("GET", "/apps")
    assert api.do("GET", f"/apps?appIds=none,+{app},{app.upper()}") == [found]
    assert api.do("GET", "/apps?appIds=none") == api.do("GET", "/apps?appIds=,") == []
    assert api.do("GET", f"/apps/{app}/envclusters") == [
        {"env": "DEV", "clusters": ["default"]}, {"env": "PRO", "clusters": ["default"]}]
    assert names_in(api, app, env="prod") == ["application"]
    api.refused(400, "app already exists", "POST", "/apps", {"app": described(app.upper())})

    api.do("PUT", f"/apps/{app}{BY}", described(app, name="订单", ownerEmail=None))
    changed = api.do("GET", f"/apps/{app}")
    assert changed["name"] == "订单", changed
    for same in ("ownerEmail", "dataChangeCreatedTime"):
        assert changed[same] == found[same], changed
    for words, body in (("is different", described("other")),
                        ("name can not be blank", described(app, name=" ")),
                        ("owner not exists", described(app, ownerName="nobody"))):
        api.refused(400, words, "PUT", f"/apps/{app}{BY}", body)
    api.refused(400, "app not exists", "PUT", f"/apps/none{BY}", described("none"))
    assert api.do("GET", f"/apps/{app}") == changed


def test_an_invalid_application_is_rejected() -> None:
    api, app = guarded(), fresh()
    bad: list[tuple[str, Any]] = [
        ("App is null", None), ("App is null", {"app": app}), ("not valid JSON", b"{not json"),
        ("AppId is null or blank", {"app": described(" ")}),
        (BAD_NAME, {"app": described("a b")}), (BAD_NAME, {"app": described("a+b")}),
        ("at most 128", {"app": described("a" * 129)}),
        ("name can not be blank", {"app": described(app, name=None)}),
        ("orgName is longer", {"app": described(app, orgName="o" * 2001)}),
        ("owner not exist", {"app": described(app, ownerName="nobody")}),
        ("userName:nobody", {"app": described(app), "admins": ["nobody"]}),
        ("admins must be a list", {"app": described(app), "admins": USER})]
    for words, body in bad:
        api.refused(400, words, "POST", "/apps", body)
    api.refused(400, f"App not found: {app}", "GET", f"/apps/{app}")
    assert api.do("GET", f"/apps/{app}/appnamespaces") == []
    assert [one["clusters"] for one in api.do("GET", f"/apps/{app}/envclusters")] == [[], []]


def test_an_application_is_added_to_a_missing_environment(api: Portal) -> None:
    app = fresh()
    api.do("POST", f"/apps/envs/dev{BY}", described(app))
    api.new_namespace(app, "more")
    assert api.do("GET", f"/apps/{app}/miss-envs") == [{"code": 200, "message": "PRO"}]
    api.refused(400, "app not exists", "POST", f"/envs/PRO/apps/{app}/clusters",
                {"appId": app, "name": "east", "dataChangeCreatedBy": USER})
    api.refused(400, "invalid env format:UAT", "POST", f"/apps/envs/UAT{BY}", described(app))
    api.do("POST", f"/apps/envs/PRO{BY}", {"appId": app})
    assert api.do("GET", f"/apps/{app}/miss-envs") == []
    assert names_in(api, app, env="PRO") == ["application", "more"]
    api.refused(400, "app already exists", "POST", f"/apps/envs/PRO{BY}", described(app))


def test_applications_are_searched_by_id_name_and_item(api: Portal) -> None:
    stem, key = fresh("sought") + "-", fresh("rare.key")
    apps = [f"{stem}{n}" for n in (3, 1, 2)]
    for app in apps:
        api.do("POST", "/apps", {"app": described(app)})
    search = "/apps/search/by-appid-or-name"
    page = api.do("GET", f"{search}?query={stem.upper()}&size=2&page=1")
    assert (page["total"], [one["appId"] for one in page["content"]]) == (3, apps[2:]), page
    assert api.do("GET", f"{search}?query=name+of+{apps[0]}")["total"] == 1
    assert api.do("GET", search)["total"] == len(api.do("GET", "/apps"))
    api.put(path_of(apps[1], env="PRO"), {key: "v"})
    assert [(one["appId"], one["orgId"]) for one in api.do(
        "GET", f"{search}?query={key}")["content"]] == [(apps[1], "PRO+default+application")]
    with setting(api, "searchByItem.switch", "false", PORTAL_DB):
        assert api.do("GET", f"{search}?query={key}")["content"] == []
    api.refused(400, "size should be positive", "GET", f"{search}?size=0")


def test_a_consumer_lists_and_changes_only_its_own_applications(api: Portal) -> None:
    foreign = api.new_app()
    consumer = Portal(api.node, api.do("POST", "/consumers", {
        **described(fresh("consumer")), "allowCreateApplication": True})["token"])
    own = sorted(consumer.new_app() for _ in range(3))
    assert [one["appId"] for one in consumer.do("GET", "/apps/authorized")] == own
    assert [[one["appId"] for one in consumer.do("GET", f"/apps/by-self?size=2&page={page}")]
            for page in range(3)] == [own[:2], own[2:], []]
    for method, path, body in (
            ("PUT", f"/apps/{foreign}", described(foreign)),
            ("DELETE", f"/apps/{own[0]}", None),
            ("POST", f"/envs/DEV/apps/{foreign}/clusters", {"appId": foreign, "name": "c"}),
            ("DELETE", f"/envs/DEV/apps/{foreign}/clusters/c", None),
            ("POST", f"/apps/{foreign}/appnamespaces", defined(foreign, "n")),
            ("DELETE", f"/apps/{foreign}/appnamespaces/application", None),
            ("POST", "/namespaces", [wanted(own[0], "n"), wanted(foreign, "n")]),
            ("DELETE", f"{below(foreign)}/namespaces/application", None),
            ("POST", f"{below(foreign)}/missing-namespaces", None),
            ("GET", f"/apps/{foreign}/envs/DEV/accesskeys", None),
            ("POST", f"/apps/{foreign}/envs/DEV/accesskeys", None),
            ("PUT", f"/apps/{foreign}/envs/DEV/accesskeys/1/deactivation", None),
            ("POST", settings_path("DEV"), {"key": "item.num.limit", "value": "9"}),
            ("GET", "/system-info", None)):
        consumer.refused(403, "", method, path + BY, body)
    consumer.refused(400, "operator should not be null", "DELETE",
                     f"/apps/{own[0]}/appnamespaces/application")
    # Whoever makes it next does not share it with the consumer.
    api.do("DELETE", f"/apps/{own[0]}{BY}")
    api.do("POST", "/apps", {"app": described(own[0])})
    assert [one["appId"] for one in consumer.do("GET", "/apps/authorized")] == own[1:]


def test_private_namespaces_can_be_kept_for_super_administrators() -> None:
    root, (_, master) = guarded(), new_user()
    app = master.new_app()
    definitions = f"/apps/{app}/appnamespaces"
    master.new_namespace(app, "before")
    with setting(root, "admin.createPrivateNamespace.switch", "false", PORTAL_DB):
        master.refused(403, "createPrivateNamespace", "POST", definitions, defined(app, "barred"))
        public = master.new_namespace(app, fresh("common"), public=True)
        root.new_namespace(app, "granted")
    assert names_in(master, app) == ["application", "before", public, "granted"]
    master.new_cluster(app, "east")
    master.refused(403, "denied", "DELETE", f"/envs/DEV/apps/{app}/clusters/east")


def test_clusters_are_created_and_deleted_with_their_namespaces(api: Portal, app: str) -> None:
    clusters = f"/envs/DEV/apps/{app}/clusters"
    api.new_namespace(app, "zeta", "yaml")
    made = api.do("POST", clusters + BY, {"appId": app, "name": "East", "comment": "上海"})
    assert (made["name"], made["comment"]) == ("East", "上海"), made
    assert api.do("GET", f"{clusters}/east") == made
    api.new_namespace(app, "alpha")
    assert names_in(api, app, "East") == ["application", "zeta.yaml", "alpha"]
    assert [(one["env"], [each["name"] for each in one["clusters"]])
            for one in api.do("GET", f"/apps/{app}/env-cluster-info")] == [
                ("DEV", ["default", "East"]), ("PRO", ["default"])]

    api.release(path_of(app), {"k": "usual"})
    api.release(path_of(app, cluster_name="East"), {"k": "eastern"})
    branch = api.do("POST", f"{path_of(app)}/branches{BY}")["clusterName"]
    for words, name in (("already exists", "EAST"), ("already exists", branch),
                        (BAD_NAME, "a/b"), ("should not be null", "")):
        api.refused(400, words, "POST", clusters + BY, {"appId": app, "name": name})
    api.refused(400, "AppId not equal", "POST", clusters + BY, {"appId": "x", "name": "west"})
    api.refused(400, "can not delete default", "DELETE", f"{clusters}/DEFAULT{BY}")
    api.refused(404, "cluster not found", "DELETE", f"{clusters}/{branch}{BY}")
    api.refused(400, "gray branch", "DELETE", f"{below(app, branch)}/namespaces/application{BY}")

    api.do("DELETE", f"{clusters}/east{BY}")
    api.refused(404, "cluster not found", "GET", f"{clusters}/East")
    api.refused(400, "namespace not exist.", "GET", f"{clusters}/East/namespaces")
    assert served(api, app, cluster="East") == {"k": "usual"}
    api.new_cluster(app, "East")
    assert api.do("GET", path_of(app, cluster_name="East"))["items"] == []


def test_definitions_have_unique_names_with_prefix_and_suffix(api: Portal) -> None:
    name = fresh("shared")
    app, other = api.new_app(), api.new_app()
    mine, theirs = f"/apps/{app}/appnamespaces", f"/apps/{other}/appnamespaces"
    public = api.do("POST", mine, defined(app, name, format="JSON", isPublic="true"))
    assert (public["name"], public["format"]) == (f"TEST1.{name}.json", "json"), public
    assert api.do("POST", mine, defined(app, name))["name"] == name
    assert [one["name"] for one in api.do("GET", mine)] == ["application", public["name"], name]
    assert api.do("GET", f"{mine}/{public['name']}").items() <= public.items()
    everybodys = [one["name"] for one in api.do("GET", "/appnamespaces")]
    assert public["name"] in everybodys and name not in everybodys, everybodys

    api.refused(400, "Private AppNamespace", "POST", mine, defined(app, name.upper()))
    for words, body in (
            (f"as public namespace in appId: {app}",
             defined(other, f"TEST1.{name}", format="json")),
            (f"as private AppNamespace in appId: {app},",
             defined(other, name, isPublic=True, appendNamespacePrefix=False)),
            ("not allowed to end with", defined(other, "a.YML")),
            ("not allowed to end with", defined(other, "a.properties")),
            ("at most 128", defined(other, "a" * 127, format="xml")),
            ("format:toml", defined(other, "a", format="toml")),
            ("contain empty", defined(other, "")), ("AppId not equal", defined(app, "a")),
            ("isPublic must be", defined(other, "a", isPublic="maybe")),
            ("payload can not be empty", None)):
        api.refused(400, words, "POST", theirs, body)
    assert names_in(api, other) == ["application"]
    api.refused(400, "app not exists", "POST", "/apps/none/appnamespaces", defined("none", "a"))
    for method in ("GET", "DELETE"):
        api.refused(400, "appNamespace not exist", method, f"{theirs}/{public['name']}{BY}")

    api.release(path_of(app, name, env="PRO"), {"k": "v"})
    api.do("DELETE", f"{mine}/{name}{BY}")
    assert names_in(api, app) == names_in(api, app, env="PRO") == ["application", public["name"]]
    api.new_namespace(app, name)
    assert api.do("GET", f"{path_of(app, name, env='PRO')}/releases/latest") is None


def test_a_public_namespace_is_associated_and_outlived(api: Portal) -> None:
    owner, user = api.new_app(), api.new_app()
    name = api.new_namespace(owner, fresh("common"), public=True)
    for app in (owner, user):
        api.new_cluster(app, "east")
    api.refused(400, f"failed for: DEV/west/{name}, DEV/default/none, DEV/default/application",
                "POST", f"/namespaces{BY}", [
                    wanted(user, name, "west"), wanted(user, name.upper(), "east"),
                    wanted(user, "none"), wanted(user, "application")])
    for words, body in (("must be a list", []), ("contain empty", [wanted(user, name), {}]),
                        ("invalid env", [{**wanted(user, name), "env": "UAT"}])):
        api.refused(400, words, "POST", f"/namespaces{BY}", body)
    assert (names_in(api, user), names_in(api, user, "east")) == (
        ["application"], ["application", name])

    own = path_of(user, name, "east")
    for released, shown in ((None, "east"), ("default", "default"), ("east", "east")):
        if released:
            api.release(path_of(owner, name, released), {"a": released, "b": released})
        found = api.do("GET", f"{own}/associated-public-namespace")
        assert (found["appId"], found["clusterName"]) == (owner, shown), found
    api.refused(400, "namespace not exist", "GET", f"{path_of(user)}/associated-public-namespace")
    assert api.do("GET", f"{own}?extendInfo=true")["extendInfo"]["parentAppId"] == owner

    pages = [api.do("GET", f"/envs/DEV/appnamespaces/{name}/instances?size=2&page={page}")
             for page in range(3)]
    assert [len(page) for page in pages] == [2, 1, 0], pages
    assert {(one["appId"], one["clusterName"]) for page in pages for one in page} == {
        (owner, "default"), (owner, "east"), (user, "east")}
    api.refused(400, "not exists", "GET", "/envs/DEV/appnamespaces/application/instances")
    assert [(one["envName"], one["clusterName"], one["linkedNamespaceCount"])
            for one in api.do("GET", f"/apps/{owner}/appnamespaces/{name}/usage")] == [
                ("DEV", "default", 1), ("DEV", "east", 1)]

    api.release(own, {"b": "own"})
    assert served(api, user, name, "east") == {"a": "east", "b": "own"}
    api.do("DELETE", f"/apps/{owner}/appnamespaces/{name}{BY}")
    assert served(api, user, name, "east") == {"b": "own"}
    assert api.do("GET", own)["isPublic"] is True
    api.do("DELETE", f"{below(user, 'east')}/namespaces/{name}{BY}")
    api.refused(404, "namespace not found", "GET", own)


def test_usage_counts_the_clients(api: Portal, app: str) -> None:
    api.release(path_of(app), {"k": "v"})
    usage = f"{below(app)}/namespaces/application/usage"
    assert api.do("GET", usage) == [{
        "appId": app, "envName": "DEV", "clusterName": "default", "namespaceName": "application",
        "instanceCount": 0, "branchInstanceCount": 0, "linkedNamespaceCount": 0}]
    assert api.do("GET", f"/apps/{app}/appnamespaces/application/usage") == []
    assert api.node.ask("GET", f"/configs/{app}/default/application?ip=127.0.0.9").status == 200
    wait_until(lambda: api.do("GET", usage)[0]["instanceCount"] == 1, MAX_WAIT_S, "it is counted")
    assert api.do("GET", f"/apps/{app}/appnamespaces/application/usage") == api.do("GET", usage)


def test_unreleased_changes_are_marked(api: Portal, app: str) -> None:
    here, status = path_of(app), f"/apps/{app}/namespaces/releases/status"
    api.new_cluster(app, "east")
    api.release(here, {"same": "1", "changed": "old", "gone": "3"})
    assert api.do("GET", status) == {}
    with setting(api, "namespace.publish.tips.supported.envs", "dev, UAT", PORTAL_DB):
        assert api.do("GET", status) == {"DEV": {"default": False, "east": False}}
        api.do("DELETE", f"{here}/items/gone{BY}")
        assert api.do("GET", status) == {"DEV": {"default": True, "east": False}}
    api.refused(400, "app not exists", "GET", "/apps/none/namespaces/releases/status")
    api.put(here, {"changed": "new", "added": ""})

    plain = api.do("GET", here)
    assert [one["key"] for one in plain["items"]] == ["same", "changed", "added"], plain
    assert "extendInfo" not in json.dumps(plain)
    assert api.do("GET", f"{here}?fillItemDetail=false")["items"] == []
    api.refused(400, "extendInfo must be", "GET", f"{here}?extendInfo=perhaps")
    found = api.do("GET", f"{here}?extendInfo=true")
    assert api.do("GET", f"/envs/DEV/apps/{app}/clusters/default/namespaces?extendInfo=true") == [
        found]
    assert found["extendInfo"]["itemModifiedCnt"] == 3, found
    members = ("isModified", "isNewlyAdded", "isDeleted", "oldValue", "newValue")
    assert {one["key"]: tuple(map(one["extendInfo"].get, members)) for one in found["items"]} == {
        "same": (False, False, False, None, None), "changed": (True, False, False, "old", "new"),
        "added": (True, True, False, "", ""), "gone": (True, False, True, "3", "")}
    api.do("PUT", f"{here}/items{BY}", {"namespaceId": found["extendInfo"]["namespaceId"],
                                        "format": "properties", "configText": "only = this"})
    assert [one["key"] for one in api.do("GET", here)["items"]] == ["only"]


def test_missing_namespaces_are_created_within_the_limit(api: Portal, app: str) -> None:
    missing = f"{below(app)}/missing-namespaces"
    for name in ("b", "a"):
        api.new_namespace(app, name)
        api.do("DELETE", f"{below(app)}/namespaces/{name}{BY}")
    api.refused(404, "namespace not found", "DELETE", f"{below(app)}/namespaces/a{BY}")
    assert api.do("GET", missing) == ["a", "b"]
    for method in ("GET", "POST"):
        api.refused(400, "cluster not exists", method, f"{below(app, 'x')}/missing-namespaces{BY}")
    with setting(api, "namespace.num.limit.enabled", "TRUE", DEV_DB), \
            setting(api, "namespace.num.limit", " 2 ", DEV_DB):
        api.refused(400, "maxCount =2", "POST", missing + BY)
        assert api.do("GET", missing) == ["a", "b"]
        with setting(api, "namespace.num.limit.white", f"other, {app}", DEV_DB):
            api.do("POST", missing + BY)
        api.refused(400, "maxCount =2", "POST", f"/apps/{app}/appnamespaces", defined(app, "c"))
    assert api.do("GET", missing) == []
    assert names_in(api, app) == ["application", "a", "b"]
    assert names_in(api, app, env="PRO") == ["application", "b", "a"]


def test_access_keys_are_created_toggled_and_deleted(api: Portal) -> None:
    app, other = api.new_app(), api.new_app()
    keys = f"/apps/{app}/envs/DEV/accesskeys"
    made = [api.do("POST", keys + BY) for _ in range(5)]
    assert all(re.fullmatch("[0-9a-f]{32}", one["secret"]) and not one["enabled"] for one in made)
    assert len({one["secret"] for one in made}) == 5 and api.do("GET", keys) == made
    assert api.do("GET", f"/apps/{app}/envs/PRO/accesskeys") == []
    api.refused(400, "count limit exceeded", "POST", keys + BY)
    api.refused(400, "app not exists", "POST", f"/apps/none/envs/DEV/accesskeys{BY}")

    first = f"{keys}/{made[0]['id']}"
    for action, state in ((f"activation{BY}&mode=1", (True, 1)), (f"activation{BY}", (True, 0))):
        api.do("PUT", f"{first}/{action}")
        shown = api.do("GET", keys)[0]
        assert (shown["enabled"], shown["mode"]) == state, shown
    api.refused(400, "mode must be", "PUT", f"{first}/activation{BY}&mode=2")
    api.refused(400, "should disable first", "DELETE", first + BY)
    api.refused(400, "not exist", "PUT", f"{first.replace(app, other)}/deactivation{BY}")
    api.refused(400, "whole number", "DELETE", f"{keys}/first{BY}")
    api.do("PUT", f"{first}/deactivation{BY}")
    api.do("DELETE", first + BY)
    api.refused(400, "not exist", "DELETE", first + BY)
    assert api.do("GET", keys) == made[1:]

    with setting(api, "apollo.access-key.auto-provision.enabled", "true"):
        guarded = api.new_app()
    assert [[one["enabled"] for one in api.do("GET", f"/apps/{guarded}/envs/{env}/accesskeys")]
            for env in ("DEV", "PRO")] == [[], [True]]


def test_a_deleted_application_leaves_nothing(api: Portal, app: str) -> None:
    neighbour = app + "x"
    api.do("POST", "/apps", {"app": described(neighbour)})
    public = api.new_namespace(app, fresh("common"), public=True)
    api.new_cluster(app, "east", "PRO")
    api.do("POST", f"/apps/{app}/envs/PRO/accesskeys{BY}")
    release = api.release(path_of(app), {"k": "v"})
    api.release(path_of(neighbour), {"k": "w"})
    api.do("POST", f"{path_of(app)}/branches{BY}")
    api.do("DELETE", f"/apps/{app}{BY}")
    api.refused(400, "app not exists", "DELETE", f"/apps/{app}{BY}")
    assert (served(api, app), served(api, neighbour)) == (None, {"k": "w"})
    api.refused(404, "release not found", "GET", f"/envs/DEV/releases/{release['id']}")
    api.new_namespace(neighbour, public, public=True)

    api.do("POST", "/apps", {"app": described(app)})
    assert [one["clusters"] for one in api.do("GET", f"/apps/{app}/envclusters")] == [
        ["default"], ["default"]]
    assert names_in(api, app) == ["application"] and api.do("GET", path_of(app))["items"] == []
    assert api.do("GET", f"{path_of(app)}/branches") is None
    assert api.do("GET", f"/apps/{app}/envs/PRO/accesskeys") == []


def test_only_settings_with_an_effect_are_stored(api: Portal) -> None:
    dev, portals = settings_path("DEV"), settings_path("")
    for path, words, name, value in (
            (dev, "namespace.lock.switch", "eureka.service.url", "x"),
            (dev, "organizations is a setting of the portal", "organizations", "[]"),
            (portals, "organizations", "wiki.address", "x"),
            (dev, "true or false", "namespace.lock.switch", "yes"),
            (dev, "from 1 to 90", "long.polling.timeout", "91"),
            (dev, "whole number", "item.num.limit", "1e3"),
            (dev, "JSON object", "appid.value.length.limit.override", '{"a": "many"}'),
            (portals, "orgId", "organizations", '[{"orgName": "x"}]'),
            (portals, "64 KiB", "emergencyPublish.supported.envs", "A," * 35_000),
            (dev, "Value cannot be blank", "item.num.limit", " "),
            (dev, "Key cannot be blank", "", "1")):
        api.refused(400, words, "POST", path, {"key": name, "value": value})
    api.refused(400, "cluster", "POST", dev, {"key": "item.num.limit", "value": 9, "cluster": "x"})
    assert api.do("GET", f"{dev}/find-all-config") == []

    stored = api.do("POST", dev, {"key": "item.num.limit", "value": 2000, "comment": "why"})
    assert (stored["value"], stored["comment"], stored["cluster"]) == ("2000", "why", "default")
    assert api.do("GET", f"{dev}/find-all-config") == [stored]
    assert api.do("GET", f"{settings_path('PRO')}/find-all-config") == []
    api.do("DELETE", f"{dev}?key=item.num.limit&cluster=default")
    api.refused(404, "not found for key", "DELETE", f"{dev}?key=item.num.limit")
    api.refused(400, "key is required", "DELETE", portals)

    assert (api.do("GET", "/envs"), api.do("GET", "/organizations")) == (["DEV", "PRO"], [])
    teams = [{"orgId": "OPS", "orgName": "运维"}]
    with setting(api, "organizations", "\ufeff" + json.dumps(teams, indent=1) + "\r\n", PORTAL_DB):
        assert api.do("GET", "/organizations") == api.do("GET", "//organizations") == teams
        assert [one["key"] for one in api.do("GET", f"{portals}/find-all-config")] == [
            "organizations"]


def test_every_member_shows_the_others_and_what_they_made() -> None:
    apis = [Portal(node) for node in shared.cluster()]
    app = apis[0].new_app()
    apis[1].new_cluster(app, "east")
    assert names_in(apis[2], app, "east") == ["application"]
    info = apis[2].do("GET", "/system-info")
    assert info["version"] and [one["env"] for one in info["environments"]] == ["DEV", "PRO"], info
    services = info["environments"][0]["configServices"]
    assert len({one["instanceId"] for one in services}) == 3, services
    for one in services:
        health = f"/system-info/health?instanceId={quote(one['instanceId'])}"
        wait_until(lambda at=health: apis[0].do("GET", at)["status"] == "UP", MAX_WAIT_S, "up")
    apis[0].refused(400, "No such instance", "GET", "/system-info/health?instanceId=none")
