"""A bridge follows Apollo, played by a second Muster or by the recorded responses of 2.4.0."""

import base64
import contextlib
import dataclasses
import json
import time
from collections.abc import Iterator
from typing import Any

import pytest

from apis.apollo.clients import associate, signature
from apis.apollo.releasing import BY, setting
from apis.apollo.shared import ADMIN_TOKEN, SETTINGS, Portal, path_of
from golden.recordings import exchange_id, read_lines
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.assertions import wait_equal
from harness.support.http_client import Response, fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.nacos_payload import field
from harness.support.server import wait_until

RECORDED = {exchange_id(line): (line["status"], line["answer"])
            for line in read_lines("apollo-http.jsonl")}
APP = "golden-app"
CLUSTERS = f"/apps/{APP}/envclusters"
NAMESPACES = f"/envs/DEV/apps/{APP}/clusters/default/namespaces"
LATEST = f"{path_of(APP)}/releases/latest"


@dataclasses.dataclass(frozen=True)
class Muster(Portal):
    """The side that follows."""

    def bridge(self, method: str, path: str = "", body: Any = None, **query: str) -> Response:
        return fetch(method, f"http://127.0.0.1:{self.node.server.port}/muster/v1/bridges{path}",
                     body, query={"name": "old", **query}, headers={"X-Apollo-Token": self.token})

    def add(self, url: str, token: str = ADMIN_TOKEN, env: str = "", **query: str) -> Response:
        return self.bridge("POST", "", {
            "system": "APOLLO", "connection": {"urls": [url], "secret": token},
            "scopes": [{"name": env}] if env else []}, **query)

    def status(self) -> Any:
        return self.bridge("GET", "/status").ok().json["bridges"][0]

    def wait_for_status(self, text: str) -> None:
        wait_until(lambda: text in json.dumps(self.status()), MAX_WAIT_S, self.status, 0.1)

    def wait_for_conflict(self, key: str) -> Any:
        return wait_until(
            lambda: [each for each in self.bridge("GET", "/conflicts").ok().json["conflicts"]
                     if each["key"] == key], MAX_WAIT_S, self.status, 0.1)[0]

    def served(self, key: str, env: str = "DEV", secret: str = "") -> Any:
        """The values that a client gets, or the status of its error."""
        target, now = f"/envs/{env}/configs/{key}", int(time.time() * 1000)
        response = self.node.ask("GET", target, headers={
            "Timestamp": str(now),
            "Authorization": f"Apollo app:{signature(now, target, secret)}"} if secret else {})
        return response.json["configurations"] if response.status == 200 else response.status

    def wait_for(self, key: str, expected: object, env: str = "DEV", secret: str = "") -> None:
        wait_until(lambda: self.served(key, env, secret) == expected, MAX_WAIT_S,
                   lambda: f"{key} is {self.served(key, env, secret)}: {self.status()}", 0.1)


@contextlib.contextmanager
def new_muster() -> Iterator[Muster]:
    with nodes(1, {**SETTINGS, "bridge.enabled": "true"}, name="follows-apollo") as (node,):
        yield Muster(node)


@pytest.fixture(scope="module")
def apollo() -> Iterator[Portal]:
    with nodes(1, {**SETTINGS, "apollo.envs": "DEV,PRO,UAT"}, name="old-apollo") as (node,):
        portal = Portal(node)
        portal.release(path_of(portal.new_app()), {"keeps": "removals from being held"})
        yield portal


@pytest.fixture(scope="module")
def follower(apollo: Portal) -> Iterator[Muster]:
    with new_muster() as started:
        started.add(apollo.node.url).ok()
        yield started


@pytest.fixture
def empty() -> Iterator[Muster]:
    with new_muster() as started:
        yield started


def create_app(portal: Portal, app: str) -> None:
    portal.do("POST", "/apps", {"app": {"appId": app, "name": app, "orgId": "TEST1",
                                        "orgName": "Tests", "ownerName": "apollo"}})


def items_of(portal: Portal, path: str) -> list[tuple[str, str, str]]:
    return [(item["key"], item["value"], item.get("comment", ""))
            for item in portal.do("GET", path)["items"]]


def test_releases_and_rollbacks_follow_without_drafts(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    path, key = path_of(app), f"{app}/default/application"
    apollo.do("POST", f"{path}/items?{BY}", {"key": "z", "value": "中\n\"", "comment": "why"})
    first = apollo.release(path, {"a": ""})
    apollo.release(path_of(app, env="PRO"), {"a": "production"})
    follower.wait_for(key, first["configurations"])
    follower.wait_for(key, {"a": "production"}, "PRO")
    second = apollo.release(path, {"a": "2", "b": "3"})
    follower.wait_for(key, second["configurations"])
    apollo.do("PUT", f"/envs/DEV/releases/{second['id']}/rollback?{BY}")
    follower.wait_for(key, first["configurations"])
    assert items_of(follower, path) == [("z", "中\n\"", "why"), ("a", "", "")]
    assert [each["name"] for each in follower.do("GET", f"{path}/releases/active")] == [
        first["name"], second["name"], first["name"]]


def test_clusters_files_and_deletions_follow(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    apollo.new_cluster(app, "East")
    name = apollo.new_namespace(app, "Rules", "yaml")
    apollo.release(path_of(app), {"in": "default"})
    apollo.release(path_of(app, cluster_name="East"), {"in": "east"})
    apollo.release(path_of(app, name), {"content": "a: 1\n"})
    follower.wait_for(f"{app}/East/application", {"in": "east"})
    follower.wait_for(f"{app}/default/{name}", {"content": "a: 1\n"})
    copy = follower.do("GET", path_of(app, name))
    assert (copy["namespaceName"], copy["format"], copy["isPublic"]) == (name, "yaml", False)

    apollo.do("DELETE", f"{path_of(app, name)}/items/content?{BY}")
    apollo.release(path_of(app, name))
    apollo.do("DELETE", f"/envs/DEV/apps/{app}/clusters/East?{BY}")
    follower.wait_for(f"{app}/default/{name}", {})
    follower.wait_for(f"{app}/East/application", {"in": "default"})
    apollo.do("DELETE", f"/apps/{app}/appnamespaces/{name}?{BY}")
    follower.wait_for(f"{app}/default/{name}", 404)
    apollo.do("DELETE", f"/apps/{app}?{BY}")
    follower.wait_for(f"{app}/default/application", 404)


def test_a_public_namespace_keeps_its_owner(apollo: Portal, follower: Muster) -> None:
    create_app(apollo, "z-owner")
    name = apollo.new_namespace("z-owner", "common", public=True)
    user = apollo.new_app()
    apollo.put(path_of("z-owner", name), {"a": "public", "b": "public"})
    associate(apollo, user, name)
    apollo.release(path_of(user, name), {"a": "own"})
    follower.wait_for(f"{user}/default/{name}", {"a": "own"})
    assert follower.served(f"other/default/{name}") == 404
    apollo.release(path_of("z-owner", name))
    follower.wait_for(f"{user}/default/{name}", {"a": "own", "b": "public"})
    assert follower.served(f"other/default/{name}") == {"a": "public", "b": "public"}


def test_private_values_stay_out_of_a_public_namespace(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    create_app(follower, app)
    follower.new_namespace(app, "database", public=True)
    apollo.release(path_of(app, apollo.new_namespace(app, "database")), {"password": "p"})
    follower.wait_for_status("private on the other")
    assert follower.served("other/default/database") == 404
    follower.do("DELETE", f"/apps/{app}/appnamespaces/database?{BY}")
    apollo.release(path_of(app, "database"), {"password": "q"})
    follower.wait_for(f"{app}/default/database", {"password": "q"})


def test_access_keys_are_copied_if_the_portal_lists_them(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    key = apollo.do("POST", f"/apps/{app}/envs/DEV/accesskeys?{BY}")
    apollo.do("PUT", f"/apps/{app}/envs/DEV/accesskeys/{key['id']}/activation?{BY}")
    apollo.release(path_of(app), {"a": "1"})
    follower.wait_for(f"{app}/default/application", {"a": "1"}, secret=key["secret"])
    assert follower.served(f"{app}/default/application") == 401


def test_a_locked_namespace_follows(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    create_app(follower, app)
    with setting(follower, "namespace.lock.switch", "true"):
        follower.put(path_of(app, env="PRO"), {"draft": "1"})
        for value in "12":
            apollo.release(path_of(app, env="PRO"), {"a": value})
            follower.wait_for(f"{app}/default/application", {"a": value}, "PRO")


def test_a_branch_that_apollo_lacks_can_be_discarded(apollo: Portal, follower: Muster) -> None:
    app = apollo.new_app()
    apollo.release(path_of(app), {"a": "1"})
    follower.wait_for(f"{app}/default/application", {"a": "1"})
    branch = follower.do("POST", f"{path_of(app)}/branches?{BY}")["clusterName"]
    follower.release(path_of(app, cluster_name=branch), {"a": "gray"})
    extra = follower.wait_for_conflict(f"{app}/default/application/{branch}")
    follower.bridge("DELETE", "/conflicts", id=extra["id"]).ok()
    wait_equal(lambda: follower.ask("GET", f"{path_of(app)}/branches").text, "")
    assert follower.served(f"{app}/default/application") == {"a": "1"}


def test_existing_data_conflicts_and_the_cutover(apollo: Portal, empty: Muster) -> None:
    app = apollo.new_app()
    path, key = path_of(app), f"{app}/default/application"
    apollo.release(path, {"a": "1", "b": "2"})
    apollo.node.ask("GET", f"/configs/{key}?ip=127.0.0.1").ok()
    wait_equal(lambda: apollo.do("GET", f"{path}/instances"), 1)
    create_app(empty, app.upper())
    equal = empty.release(path, {"b": "2", "a": "1"})
    other = apollo.new_namespace(app, "other")
    apollo.release(path_of(app, other), {"a": "1", "b": "2"})
    empty.release(path_of(app, empty.new_namespace(app, "other")), {"a": "early", "b": "2"})
    empty.add(apollo.node.url, env="DEV").ok()
    empty.wait_for_status('"remoteListeners": 1')
    assert empty.do("GET", f"{path}/releases/latest")["id"] == equal["id"]

    refused = empty.ask("POST", f"{path}/releases", {"releaseTitle": "t", "releasedBy": "apollo"})
    assert refused.status == 400 and "bridge cutover old DEV" in refused.text
    path, key = path_of(app, other), f"{app}/default/{other}"
    conflict = empty.wait_for_conflict(key)["id"]
    empty.wait_for(key, {"a": "1", "b": "2"})
    kept = empty.bridge("GET", "/conflicts", id=conflict).ok().json["conflicts"][0]
    assert json.loads(base64.b64decode(kept["content"])) == {"a": "early", "b": "2"}
    assert empty.bridge("GET", "/verify").ok().json["problems"] == []

    empty.bridge("POST", "/cutover").ok()
    empty.bridge("POST", "/conflicts/apply", id=conflict).ok()
    empty.release(path, {"c": "3"})
    assert empty.served(key) == {"a": "early", "b": "2", "c": "3"}
    assert apollo.do("GET", f"{path}/releases/latest")["configurations"] == {"a": "1", "b": "2"}
    apollo.release(path, {"a": "late"})
    empty.wait_for_status("releases in the old system since the cutover: 1")
    assert empty.served(key)["a"] == "early"


def test_a_wrong_token_or_environment_is_refused(apollo: Portal, empty: Muster) -> None:
    for response, text in ((empty.add(apollo.node.url, "wrong"), "401"),
                           (empty.add(apollo.node.url, env="UAT"), "apollo.envs")):
        assert response.status != 200 and text in response.text, response.text


class RecordedPortal(MockServer):
    """`routes` maps paths to a status and a body."""

    def __init__(self) -> None:
        self.routes = routes = {path: RECORDED[name] for path, name in {
            "/apps": "app-read/1", CLUSTERS: "cluster/9", NAMESPACES: "namespace-read/1",
            NAMESPACES.replace("default", "golden-c1"): "namespace-read/5",
            path_of(APP): "namespace-read/2", LATEST: "release-publish/5"}.items()}
        for space in json.loads(routes[NAMESPACES][1]):
            path = path_of(APP, space["namespaceName"])
            routes.setdefault(f"{path}/releases/latest", RECORDED["release-latest/1"])
            routes[f"{path}/branches"] = RECORDED["gray-branch/1"]

        class Handler(MockHandler):
            def do_GET(self) -> None:
                target = self.path.removeprefix("/openapi/v1").partition("?")[0]
                status, body = routes.get(target, RECORDED["later-operations/4"])
                self.respond(status, body.encode())

        super().__init__(Handler)

    def values(self) -> Any:
        return json.loads(self.routes[LATEST][1])["configurations"]


def test_unknown_access_keys_lock_a_new_application_until_a_migration(empty: Muster) -> None:
    key = f"{APP}/default/application"
    with RecordedPortal() as portal:
        portal.routes[f"{path_of(APP)}/branches"] = RECORDED["gray-branch/4"]
        report = empty.add(f"http://{portal.address}").ok().text
        assert "access keys" in report and "gray release" in report
        empty.wait_for_status("placeholder")
        assert empty.served(key) == 401
        # This is what `musterctl migrate` sends for an application without keys.
        empty.ask("POST", "/envs/DEV/migration", field(3, field(4, field(1, APP.encode())))).ok()
        empty.wait_for(key, portal.values())
        portal.routes[LATEST] = RECORDED["rollback/1"]
        empty.wait_for(key, portal.values())
        assert "placeholder" not in json.dumps(empty.status())
        assert "remoteListeners" not in empty.status()["scopes"][0]


def test_a_portal_with_the_same_applications_is_another_system(empty: Muster) -> None:
    with RecordedPortal() as portal, RecordedPortal() as staging:
        staging.routes[path_of(APP)] = 200, '{"dataChangeCreatedTime": "2026-01-01T00:00:01.000Z"}'
        empty.add(f"http://{portal.address}").ok()
        assert "another system" in empty.bridge("PUT", "", {"urls": [staging.address]}).text


def test_an_error_is_not_an_empty_list(empty: Muster) -> None:
    key = f"{APP}/default/application"
    create_app(empty, APP)
    with RecordedPortal() as portal:
        values = portal.values()
        empty.add(f"http://{portal.address}", env="DEV").ok()
        empty.wait_for(key, values)
        # Each fault is met earlier in a listing than the one before.
        for path, response, text in (
                (LATEST, (200, "{}"), "not a release"),
                (NAMESPACES, RECORDED["forbidden/8"], "NOENV"),
                (CLUSTERS, (200, "[]"), "no active environment"),
                ("/apps", (200, "{}"), "not a list of applications")):
            portal.routes[path] = response
            empty.wait_for_status(text)
            assert (empty.served(key), empty.status()["heldRemovals"]) == (values, 0)


def test_a_mass_removal_is_held_although_a_round_reads_only_a_part(empty: Muster) -> None:
    apps = [f"app{number}" for number in range(25)]
    with RecordedPortal() as portal:
        portal.routes.update({
            path.replace(APP, app): (status, body.replace(APP, app))
            for app in apps for path, (status, body) in portal.routes.items()})
        portal.routes["/apps"] = (200, json.dumps([{"appId": app} for app in apps]))
        empty.add(f"http://{portal.address}", env="DEV").ok()
        empty.wait_for_status(f'"entries": {len(apps)}, "differences": 0')
        portal.routes.update({LATEST.replace(APP, app): (200, "") for app in apps})
        empty.wait_for_status(f'"heldRemovals": {len(apps)}')
