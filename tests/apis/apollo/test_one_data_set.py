"""Apollo's releases as configs of Nacos, and configs of Nacos as public namespaces."""

import dataclasses
from typing import Any

from apis.apollo import nacos_http, shared
from apis.apollo.nacos_http import ADMIN, CLIENT, Config, apollo_poll, restart, without_leader
from apis.apollo.shared import USER, Portal, fresh, path_of
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import wait_equal
from harness.support.http_client import log_in, receive
from harness.support.server import wait_until

BY = f"?operator={USER}"


def mirror_of(node: Node, app: str, data_id: str = "application.properties",
              space: str = "apollo") -> Config:
    return Config(node, space, f"{app}:default", data_id)


def new_key(portal: Portal, app: str) -> str:
    keys = f"/apps/{app}/envs/DEV/accesskeys"
    return f"{keys}/{portal.do('POST', keys + BY)['id']}"


def settle(portal: Portal, space: str = "apollo", token: str = "") -> None:
    """Until the mirror has dealt with all that was released before."""
    app = portal.new_app()
    for turn in "12":
        portal.release(path_of(app), {"turn": turn})
        dataclasses.replace(mirror_of(portal.node, app, space=space), token=token).becomes(
            f"turn={turn}\n")


def links_of(app: str, name: str = "") -> str:
    return f"/envs/DEV/apps/{app}/nacos-links" + (f"/{name}{BY}" if name else "")


def naming(config: Config) -> dict[str, str]:
    return {"namespaceId": config.space, "group": config.group, "dataId": config.data_id}


@dataclasses.dataclass(frozen=True)
class Link:
    portal: Portal
    owner: str
    name: str
    config: Config

    def values(self, app: str = "") -> Any:
        answer = self.portal.node.ask("GET", f"/configs/{app or self.owner}/default/{self.name}")
        return answer.json["configurations"] if answer.status == 200 else None

    def becomes(self, values: dict[str, str]) -> None:
        wait_equal(self.values, values)

    def releases(self) -> list[dict[str, str]]:
        """The oldest first."""
        path = path_of(self.owner, self.name)
        rows = self.portal.do("GET", f"{path}/releases/active?page=0&size=100")
        return [row["configurations"] for row in reversed(rows)]

    def has_problem(self, words: str) -> None:
        def said() -> str:
            return str(self.portal.do("GET", links_of(self.owner))[0].get("problem"))

        wait_until(lambda: words in said(), MAX_WAIT_S, lambda: f"{words!r} in {said()!r}")


def new_link(node: Node, content: str, suffix: str = "") -> Link:
    portal = Portal(node)
    config = Config(node, "shop", "DEFAULT_GROUP", fresh("db") + (suffix or ".properties"))
    config.publish(content)
    link = Link(portal, portal.new_app(), fresh("shared") + suffix, config)
    portal.do("PUT", links_of(link.owner, link.name), naming(config))
    return link


def test_a_release_reaches_listeners_of_nacos(portal: Portal, app: str) -> None:
    config = mirror_of(portal.node, app)
    portal.release(path_of(app))
    config.becomes("# empty")
    poll = config.listen("# empty")
    portal.release(path_of(app), {"z": " grün\nb=c", "a": "1"})
    config.expect_change(poll)
    text = "z=\\ grün\\nb\\=c\na=1\n"
    assert config.content() == text, config.content()
    for method, path, more in (("POST", CLIENT, {}), ("DELETE", CLIENT, {}), ("POST", ADMIN, {}),
                               ("DELETE", ADMIN, {}), ("POST", CLIENT, {"tag": "t"})):
        answer = config.ask(method, path, content="a=2", **more)
        assert answer.status == 400 and "managed by Apollo" in answer.text, (method, path, answer)

    branch = portal.do("POST", f"{path_of(app)}/branches{BY}")["clusterName"]
    portal.put(path_of(app, cluster_name=branch), {"a": "gray"})
    portal.do("POST", f"{path_of(app)}/branches/{branch}/releases",
              {"releaseTitle": "gray", "releasedBy": USER})
    portal.release(path_of(app, env="PRO"), {"a": "pro"})
    mirror_of(portal.node, app, space="apollo-pro").becomes("a=pro\n")
    assert {"apollo", "apollo-pro"} <= set(nacos_http.spaces(portal.node))
    assert (config.content(), config.history()) == (text, 2)

    wrong = portal.release(path_of(app), {"a": "2"})
    config.becomes(text.replace("a=1", "a=2"))
    portal.do("PUT", f"/envs/DEV/releases/{wrong['id']}/rollback{BY}")
    config.becomes(text)


def test_a_config_is_created_and_deleted_with_its_namespace(portal: Portal, app: str) -> None:
    name = portal.new_namespace(app, "routes", "yml")
    file = mirror_of(portal.node, app, name)
    portal.release(path_of(app, name), {"content": "a: 1\r\n"})
    file.becomes("a: 1\r\n")
    assert file.ask("GET").headers["Config-Type"] == "yaml"

    theirs = mirror_of(portal.node, app)
    theirs.publish("theirs")
    portal.release(path_of(app), {"a": "1"})
    portal.do("DELETE", f"/apps/{app}{BY}")
    file.becomes(None)
    settle(portal)
    assert theirs.content() == "theirs"
    file.publish("the name is free")


def test_an_access_key_cannot_be_avoided(portal: Portal, app: str) -> None:
    config, key = mirror_of(portal.node, app), new_key(portal, app)
    portal.release(path_of(app), {"secret": "1"})
    portal.release(path_of(app, env="PRO"), {"open": "1"})
    config.becomes("secret=1\n")
    portal.do("PUT", f"{key}/activation{BY}")
    config.becomes(None)
    portal.release(path_of(app), {"secret": "2"})
    settle(portal)
    assert (config.content(), config.history()) == (None, 0)
    assert mirror_of(portal.node, app, space="apollo-pro").content() == "open=1\n"
    portal.do("PUT", f"{key}/deactivation{BY}")
    config.becomes("secret=2\n")


def only_readers_link(node: Node, admin: str) -> None:
    config = Config(node, "shop", "G", "db.properties", admin)
    config.publish("a=1")
    app, user, role = Portal(node).new_app(), fresh("user"), fresh("role")
    nacos_http.done(node, "/v3/auth/user", admin, username=user, password=nacos_http.PASSWORD)
    nacos_http.done(node, "/v3/auth/role", admin, username=user, role=role)
    theirs = Portal(node, f"Bearer {log_in(node.server, user, nacos_http.PASSWORD)}")
    Portal(node).do("POST", f"/apps/{app}/roles/Master?userId={user}&operator={USER}")
    theirs.refused(403, "shop:G:config/db.properties", "PUT", links_of(app, "db"), naming(config))
    nacos_http.done(node, "/v3/auth/permission", admin, role=role, resource="shop:G:*", action="r")
    other = Portal(node).new_app()
    theirs.refused(403, "denied", "PUT", links_of(other, "db"), naming(config))
    Portal(node).do("PUT", links_of(other, "db2"), naming(config))
    theirs.refused(403, "denied", "DELETE", links_of(other, "db2"))
    theirs.do("PUT", links_of(app, "db"), naming(config))


def test_the_mirror_follows_the_settings() -> None:
    with nodes(1, shared.SETTINGS, name="apollo-mirror") as (node,):
        portal = Portal(node)
        nacos_http.done(node, "/v3/admin/core/namespace", namespaceId="apollo",
                        namespaceName="ours")
        Config(node, "apollo-pro", "G", "in-no-list").publish("ours")
        app, guarded = portal.new_app(), portal.new_app()
        portal.do("PUT", f"{new_key(portal, guarded)}/activation{BY}")
        for path in (path_of(guarded), path_of(app)):
            portal.release(path, {"a": "dev"})
        portal.release(path_of(app, env="PRO"), {"a": "pro"})
        wait_until(lambda: node.server.log_text().count("apollo.mirror-namespace") >= 2,
                   MAX_WAIT_S, "the log names the setting for both environments")
        assert mirror_of(node, app).content() is None
        assert nacos_http.spaces(node) == ["public", "apollo"]

        restart(node, {"apollo.mirror-namespace": "m", "core.auth.enabled": "true"})
        nacos_http.done(node, "/v3/auth/user/admin", password=nacos_http.PASSWORD)
        admin = log_in(node.server, "nacos", nacos_http.PASSWORD)
        for name, space, text in ((guarded, "m", "a=dev\n"), (app, "m-pro", "a=pro\n")):
            dataclasses.replace(mirror_of(node, name, space=space), token=admin).becomes(text)
        only_readers_link(node, admin)

        restart(node, {"auth.anonymous.read": "*:*:*"})
        mirror_of(node, guarded, space="m").becomes(None)
        assert mirror_of(node, app, space="m").content() == "a=dev\n"
        restart(node, {"auth.anonymous.read": "public:*:*"})
        dataclasses.replace(mirror_of(node, guarded, space="m"), token=admin).becomes("a=dev\n")
        restart(node, {"core.auth.enabled": "false"})
        mirror_of(node, guarded, space="m").becomes(None)
        restart(node, {"apollo.envs": "PRO,DEV"})
        for space, left in (("m-dev", "a=dev\n"), ("m", "a=pro\n"), ("m-pro", None)):
            mirror_of(node, app, space=space).becomes(left)
        restart(node, {"apollo.mirror-namespace": ""})
        for space in ("m", "m-dev"):
            mirror_of(node, app, space=space).becomes(None)


def test_a_linked_config_notifies_clients_with_newer_releases() -> None:
    link = new_link(shared.single(), "\ufeff# db\r\nb = 1\r\na: \\u00fc\\\r\n  x\r\nb=2\r\n")
    portal, node = link.portal, link.portal.node
    assert list(link.values().items()) == [("b", "2"), ("a", "üx")], link.values()
    app = portal.new_app()
    portal.do("POST", f"/namespaces{BY}", [
        {"appId": app, "env": "DEV", "clusterName": "default", "appNamespaceName": link.name}])
    for turn in "123":
        portal.release(path_of(app, link.name), {"own": turn})
    seen = receive(apollo_poll(node, app, link.name, -1)).json[0]["notificationId"]
    poll = apollo_poll(node, app, link.name, seen)
    link.config.publish("b=3")
    assert receive(poll).json[0]["notificationId"] > seen
    assert link.values(app) == {"b": "3", "own": "3"}

    path = path_of(link.owner, link.name)
    assert [item["key"] for item in portal.do("GET", path)["items"]] == ["b"]
    portal.refused(400, "change it there", "POST", f"{path}/items",
                   {"key": "c", "value": "1", "dataChangeCreatedBy": USER})
    portal.refused(400, "change it there", "POST", f"{path}/releases",
                   {"releaseTitle": "t", "releasedBy": USER})
    link.config.publish("b=3", desc="no other content")
    for number in range(4, 12):
        link.config.publish(f"b={number}")
    link.becomes({"b": "11"})
    assert link.releases()[1:] == [{"b": str(n)} for n in range(3, 12)], link.releases()
    settle(portal)
    assert mirror_of(node, link.owner, f"{link.name}.properties").content() is None
    assert mirror_of(node, app, f"{link.name}.properties").content() == "own=3\n"


def test_a_link_keeps_its_last_release() -> None:
    link = new_link(shared.single(), '{"n": 1}', ".json")
    portal, first = link.portal, {"content": '{"n": 1}'}
    link.config.publish('{\n"n": ')
    link.has_problem("cannot be read as json: line 2")
    link.config.publish('{"n": "sealed"}', encryptedDataKey="a key")
    link.has_problem("encrypted")
    assert link.config.ask("DELETE").status == 200
    link.has_problem("deleted")
    assert link.values() == first
    link.config.publish('{"n": 2}')
    link.has_problem("None")
    assert link.releases() == [first, {"content": '{"n": 2}'}]

    again = portal.do("PUT", links_of(link.owner, link.name), naming(link.config))
    assert portal.do("GET", links_of(link.owner)) == [again]
    assert again["format"] == "json" and naming(link.config).items() <= again.items(), again
    assert portal.do("GET", links_of(link.owner).replace("DEV", "PRO")) == []
    portal.do("DELETE", links_of(link.owner, link.name))
    portal.refused(404, "link not found", "DELETE", links_of(link.owner, link.name))
    assert (link.values(), portal.do("GET", links_of(link.owner))) == (None, [])
    portal.do("PUT", links_of(link.owner, link.name), naming(link.config))
    link.config.publish('{"n": 3}')
    link.becomes({"content": '{"n": 3}'})


def test_what_cannot_be_linked_is_refused() -> None:
    link = new_link(shared.single(), "a=1")
    portal, app, good = link.portal, link.owner, naming(link.config)
    used = portal.new_namespace(app, fresh("used"), public=True)
    portal.release(path_of(app, used), {"a": "1"})
    mirrored = mirror_of(portal.node, app, f"{used}.properties")
    mirrored.becomes("a=1\n")

    def another(data_id: str, content: str = "a=1") -> dict[str, str]:
        config = dataclasses.replace(link.config, data_id=data_id)
        config.publish(content)
        return naming(config)

    name = fresh("never")
    for status, words, target, body in (
            (400, "dataId", name, {}),
            (400, "namespaceId", name, {**good, "tenant": "shop"}),
            (404, "no config", name, {**good, "group": "OTHER"}),
            (400, "encrypted", name, another("cipher-db.properties")),
            (400, "Apollo itself", name, naming(mirrored)),
            (400, "is yaml", name, another("db.yml", "a: 1")),
            (400, "line 2", name, another("escape", "a=1\nb=\\u12")),
            (400, "key is empty", name, another("keyless", "=1")),
            (400, "Only digits", "a%20b", good),
            (400, "not a public", "application", good),
            (400, "of its own", used, good),
            (400, "remove that link", link.name, another("second"))):
        portal.refused(status, words, "PUT", links_of(app, target), body)
    portal.refused(400, "env", "GET", links_of(app).replace("DEV", "NONE"))
    portal.refused(400, "app", "PUT", links_of("no-such-app", name), good)
    assert [one["namespaceName"] for one in portal.do("GET", links_of(app))] == [link.name]
    assert portal.ask("GET", path_of(app, name)).status != 200


def test_a_new_leader_continues_mirrors_and_links(three: list[Node]) -> None:
    link = new_link(three[0], "n=0")
    app = link.portal.new_app()
    link.portal.release(path_of(app), {"n": "0"})
    mirror_of(three[1], app).becomes("n=0\n")
    link.portal.release(path_of(app), {"n": "1"})
    link.config.through(three[2]).publish("n=1")
    with without_leader(three) as (first, second):
        link = dataclasses.replace(link, portal=Portal(second), config=link.config.through(first))
        for turn in "234":
            def is_published(text: str = f"n={turn}") -> bool:
                return link.config.ask("POST", content=text).text == "true"

            wait_until(is_published, MAX_WAIT_S, "it is published")
        wait_until(lambda: link.portal.ask("GET", links_of(app)).status == 200, MAX_WAIT_S,
                   "another leads")
        link.becomes({"n": "4"})
        config = mirror_of(first, app)
        config.becomes("n=1\n")
        poll = config.listen("n=1\n")
        link.portal.release(path_of(app), {"n": "2"})
        config.expect_change(poll)
        assert config.ask("POST", content="n=9").status == 400
        assert link.releases() == [{"n": turn} for turn in "01234"], link.releases()
    for node in three:
        mirror_of(node, app).becomes("n=2\n")
