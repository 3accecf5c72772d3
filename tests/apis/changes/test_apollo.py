"""Policies of Apollo applications, and the copies between Apollo and Nacos."""

import dataclasses
from typing import Any

import pytest

from apis.apollo.shared import USER, Portal, path_of
from apis.changes.support import POOL_SCHEMA, PORT_SCHEMA, Namespace, Policy, rejected, warnings_of
from harness.support.api_nodes import Node
from harness.support.assertions import becomes
from harness.support.http_client import Response, fetch

NOTE = {"releaseTitle": "title", "releasedBy": USER}


@dataclasses.dataclass(frozen=True)
class App:
    portal: Portal
    name: str

    @property
    def policy(self) -> Policy:
        return Policy(self.portal.node.server, f"dev/{self.name.upper()}", "apollo")

    def try_release(self, path: str, values: dict[str, str]) -> Response:
        self.portal.put(path, values)
        return self.portal.ask("POST", f"{path}/releases", NOTE)

    def served(self, name: str = "application", query: str = "") -> Any:
        response = self.portal.node.ask("GET", f"/configs/{self.name}/default/{name}{query}")
        return response.ok().json["configurations"]


def new_app(node: Node) -> App:
    portal = Portal(node)
    return App(portal, portal.new_app())


@pytest.fixture
def app(full: Node) -> App:
    return new_app(full)


def test_releases_and_rollbacks(app: App) -> None:
    main = path_of(app.name)
    app.portal.release(main, {"pool": "older"})
    current = app.portal.release(main, {"pool": "1"})
    app.policy.set({"application.properties": POOL_SCHEMA})
    rejected(app.try_release(main, {"pool": "many"}), "default/application", "/pool")
    rejected(app.portal.ask("PUT", f"/envs/DEV/releases/{current['id']}/rollback?operator={USER}"))
    assert app.served() == {"pool": "1"}
    app.try_release(main, {"pool": "2"}).ok()
    app.try_release(path_of(app.name, env="PRO"), {"pool": "many"}).ok()
    assert app.served() == {"pool": "2"}


def test_gray_releases_rules_and_merges(app: App) -> None:
    main = path_of(app.name)
    app.portal.release(main, {"pool": "1"})
    name = app.portal.do("POST", f"{main}/branches?operator={USER}")["clusterName"]
    branch = f"{main}/branches/{name}"
    app.portal.put(path_of(app.name, cluster_name=name), {"pool": "many"})
    app.portal.do("POST", f"{branch}/releases", NOTE)
    app.policy.set({"default/*": POOL_SCHEMA})
    assert app.policy.report() == ["default/application (its gray release)"]
    rules = {"ruleItems": [{"clientAppId": app.name, "clientIpList": ["*"]}]}
    rejected(app.portal.ask("PUT", f"{branch}/rules?operator={USER}", rules), "gray release")
    rejected(app.portal.ask("POST", f"{branch}/releases", NOTE), "gray release")
    rejected(app.portal.ask("POST", f"{branch}/merge", NOTE))
    assert app.served() == {"pool": "1"}
    app.portal.put(path_of(app.name, cluster_name=name), {"pool": "3"})
    rejected(app.portal.ask("POST", f"{branch}/gray-del-releases",
                            {**NOTE, "grayDelKeys": ["pool"]}), "pool")
    app.portal.do("POST", f"{branch}/merge", NOTE)
    assert app.served() == {"pool": "3"}


def test_file_namespace(app: App) -> None:
    name = app.portal.new_namespace(app.name, "routes", "yml")
    app.policy.set({"ROUTES.yml": PORT_SCHEMA})
    rejected(app.try_release(path_of(app.name, name), {"content": "port: a"}), "/port")
    app.try_release(path_of(app.name, name), {"content": "port: 1"}).ok()


def test_override_is_checked_with_the_inherited_values(app: App, full: Node) -> None:
    owner = new_app(full)
    name = owner.portal.new_namespace(owner.name, f"{owner.name}.db", public=True)
    owner.portal.release(path_of(owner.name, name), {"pool": "1"})
    app.portal.do("POST", f"/namespaces?operator={USER}", [
        {"appId": app.name, "env": "DEV", "clusterName": "default", "appNamespaceName": name}])
    app.policy.set({name: POOL_SCHEMA})
    app.try_release(path_of(app.name, name), {"url": "a"}).ok()
    rejected(app.try_release(path_of(app.name, name), {"pool": "many"}), "/pool")
    (note,) = app.policy.report("notes")
    assert f"{owner.name} in DEV, which has no policy" in note
    owner.policy.set()
    assert "does not have the same schemas" in app.policy.report("notes")[0]
    owner.policy.set({"*.db": POOL_SCHEMA})
    assert app.policy.report("notes") == []


def test_unknown_environment_is_refused(full: Node) -> None:
    response = Policy(full.server, "UAT/shop", "apollo").call("PUT", body={})
    assert (response.status, "this cluster has DEV, PRO" in response.text) == (400, True)


def test_policies_need_the_apollo_token(full: Node) -> None:
    for method, path in (("GET", ""), ("GET", "/policy"), ("PUT", "/policy"),
                         ("DELETE", "/policy"), ("POST", "/check")):
        url = full.server.url(f"/muster/v1/policies{path}?api=apollo&scope=DEV/shop", "")
        assert fetch(method, url, {}).status == 403, (method, path)


def test_link_needs_trust_and_valid_content(app: App, space: Namespace) -> None:
    name = f"{app.name}.linked"
    route = f"/envs/DEV/apps/{app.name}/nacos-links/{name}?operator={USER}"
    config = {"namespaceId": space.name, "group": "G", "dataId": "db.properties"}
    space.publish("db.properties", "pool=1").ok()
    app.policy.set()
    rejected(app.portal.ask("PUT", route, config), "--trust nacos")
    app.policy.set({name: POOL_SCHEMA}, trustedSources=["nacos"])
    app.portal.do("PUT", route, config)
    space.publish("db.properties", "pool=many").ok()
    becomes(lambda: app.policy.report("held"), [f"default/{name}"])
    assert app.served(name) == {"pool": "1"}
    app.policy.set(trustedSources=["nacos"])
    becomes(lambda: app.served(name), {"pool": "many"})
    assert app.policy.report("held") == []


def test_copy_in_nacos_needs_trust(app: App, full: Node) -> None:
    copies, group = Namespace(full.server, "apollo-pro"), f"{app.name}:default"
    main = path_of(app.name, env="PRO")
    app.portal.release(main, {"pool": "1"})
    becomes(lambda: "pool=1" in str(copies.read("application.properties", group)), True)
    copies.policy.set()
    app.portal.release(main, {"pool": "2"})
    becomes(lambda: warnings_of(full.server), ["policy_holds_configs"])
    assert copies.policy.report("held") == [f"{group}/application.properties"]
    assert "pool=1" in str(copies.read("application.properties", group))
    copies.policy.set(trustedSources=["apollo"])
    becomes(lambda: "pool=2" in str(copies.read("application.properties", group)), True)
    becomes(lambda: warnings_of(full.server), [])
    copies.policy.remove()
