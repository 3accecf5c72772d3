"""Configs and versions: what is stored, what is refused, what comes back."""

import base64
from typing import Any

from apis.conflux import shared
from apis.conflux.shared import CONFIGS, Config, create, ok, refused, single
from harness.support.api_nodes import Node
from harness.support.assertions import in_parallel

SCHEMA = '{"type": "object",\n "required": ["n"], "properties": {"n": {"type": "integer"}}}'
RETENTION = {"strategy": "AND", "rules": [{"type": "days", "keep": 30},
                                          {"type": "count", "keep": 5}]}
BOM = b"\xef\xbb\xbf"


def stored(config: Config, body: Any, headers: dict[str, str] | None = None,
           query: str = "") -> Any:
    made = ok(config.ask("POST", f"/versions{query}", body, headers), 201)
    assert made["data"] == {"config_id": config.id, "version_id": made["version_id"]}
    return ok(config.ask("GET", f"/versions/{made['version_id']}"))


def all_pages(node: Node, target: str, name: str, token: str = "") -> tuple[list[Any], list[str]]:
    items: list[Any] = []
    cursors: list[Any] = [""]
    while cursors[-1] is not None:
        page = ok(node.ask("GET", f"{target}&cursor={cursors[-1]}", token=token))
        items += page[name]
        cursors.append(page["pagination"]["next_cursor"])
    return items, cursors[1:-1]


def test_reads_give_what_was_set() -> None:
    settings = {"schema": SCHEMA, "retention_policy": RETENTION,
                "approval_settings": {"required": False, "webhook_id": None}}
    config = create(single(), "n: 1\n", name="no-ending", format="Yaml", description="first",
                    schema=SCHEMA, retention_policy=RETENTION)
    got = ok(config.ask("GET"))
    assert {name: got[name] for name in settings} == settings
    assert (got["format"], got["namespace"]["env"], got["name"]) == ("yaml", "prod", "no-ending")
    assert got["releases"] == [{"labels": {}, "version_id": 1, "priority": 0}]
    assert ok(config.node.ask("GET", f"/api/v1/configs/{config.path}")) == got
    assert ok(config.ask("GET", "/versions/1"))["description"] == "first"
    assert ok(config.ask("PUT", "", settings)) == got
    changed = ok(config.ask("PATCH", "", {"schema": None}))
    assert (changed["schema"], changed["retention_policy"]) == (None, RETENTION)
    refused(config.ask("PATCH", "", {"name": "other"}), 400, "renamed")
    refused(config.ask("PUT", "", {"content": "n: 2"}), 400, "content")


def test_a_deleted_config_is_gone_with_its_id(config: Config) -> None:
    body = {"application": "shop", "environment": "prod", "name": config.name, "content": ""}
    again = f"/tenants/{config.tenant}/configs"
    refused(config.node.ask("POST", again, body), 409, "exists")
    ok(config.ask("DELETE"))
    for answer in (config.fetch(), config.ask("GET", "/versions/1"), config.ask("DELETE")):
        refused(answer, 404)
    assert ok(config.node.ask("POST", again, body), 201)["id"] > config.id
    assert (config.fetch().status, config.fetch().body) == (200, b"")


def test_files_are_stored_byte_for_byte(config: Config) -> None:
    saved = BOM + "[db]\r\nname = \"é\"\r\n\r\n".encode()
    for kind in ("application/toml", "application/x-www-form-urlencoded", "text/plain"):
        got = stored(config, saved, {"Content-Type": kind}, "?description=by+hand")
        assert (got["content"].encode(), got["format"], got["description"]) == (
            saved, "toml", "by hand")
    assert stored(config, BOM + b'{"content": "n = 2",\r\n "creator_id": 7}\r\n',
                  {"Content-Type": "application/json; charset=utf-8"})["creator"] == "7"
    assert stored(config, b"a: 1\n", {"Content-Type": "application/x-yaml"})["format"] == "yaml"
    assert stored(config, {"content": "b: 2"})["format"] == "yaml"

    of_json = create(single(), "{}", name="a.json")
    assert stored(of_json, {"port": 80})["content"] == '{"port": 80}'
    assert stored(of_json, {"content": "x"}, query="?raw=true")["content"] == '{"content": "x"}'
    refused(of_json.ask("POST", "/versions", {"description": "x"}), 400, '"content" is missing')

    letters = base64.encodebytes(saved * 9).decode()
    assert create(single(), letters, name="a", content_encoding="base64").fetch().body == saved * 9
    long = "".join(f"key{n} = {n}\n" for n in range(100_000))
    assert stored(create(single(), name="long.properties"), long.encode())["content"] == long


def test_bad_contents_change_nothing() -> None:
    config = create(single(), schema=SCHEMA)
    before = ok(config.ask("GET"))
    bodies: list[tuple[Any, int, str]] = [
        ({"content": "n = "}, 400, ""), ({"content": "n = 'one'"}, 400, "schema"),
        ({"content": "m = 1", "validate_only": True}, 400, "schema"),
        ({"content": 5}, 400, "must be a string"), ({"contnet": "n = 2"}, 400, "is missing"),
        ({"content": "n = 2", "validateonly": True}, 400, "validateonly"),
        ({"content": "n = 2", "validate_only": "perhaps"}, 400, "true or false"),
        ({"content": "n = 2", "format": "hcl"}, 400, "format"),
        ({"content": "n = 2", "description": "x" * 5000}, 400, "description"),
        ({"content": "n = 2!", "content_encoding": "base64"}, 400, "base64"),
        (b'{"content": "n = 2",}', 400, "not valid JSON"), (b'{"content": "\xe9"}', 400, "UTF-8"),
        (b'{"a":' * 1000, 400, "not valid JSON"), (b"", 400, "is missing"),
        (b"n = '\xe9'", 400, "UTF-8"),
        (b'{"content": [' + b"0," * 2_000_000 + b"0]}", 400, "too many values"),
        (b"#" * (10 * 2**20 + 1), 413, "limit")]
    for body, status, cause in bodies:
        refused(config.ask("POST", "/versions", body), status, cause)
    for settings, cause in (({"schema": "{"}, "schema"), ({"approval_settings": {}}, "required"),
                            ({"retention_policy": {"rules": [{"type": "days"}]}}, "keep")):
        refused(config.ask("PATCH", "", settings), 400, cause)
    assert ok(config.ask("POST", "/versions", {"content": "n = 2", "validate_only": True}))["valid"]
    assert ok(config.ask("GET")) == before

    good = {"tenant": shared.fresh(), "app": "a", "env": "e", "name": "n.toml", "content": ""}
    for bad, cause in (({"env": "a.b"}, "dot"), ({"app": "a/b"}, "app"), ({"name": ".."}, "name"),
                       ({"name": "n" * 256}, "255"), ({"app": None}, "missing"),
                       ({"schema": SCHEMA}, "schema"), ({"content": "="}, "")):
        refused(config.node.ask("POST", CONFIGS, {**good, **bad}), 400, cause)
    assert ok(config.node.ask("GET", f"{CONFIGS}?tenant={good['tenant']}"))["configs"] == []


def test_curls_default_content_type_is_not_parsed_as_a_form() -> None:
    config = create(single(), "a", name="a.txt")
    as_curl = {"Content-Type": "application/x-www-form-urlencoded"}
    many = "&".join(f"label.n{n}=1" for n in range(1001))
    ok(config.ask("POST", "/publish", b'{"content": "a=1&b=%41+"}', as_curl))
    assert config.fetch().text == "a=1&b=%41+"
    ok(config.ask("POST", "/publish", many.encode(), as_curl))
    assert config.fetch().text == many
    query = "a&" * 1001
    for method, below in (("GET", "/resolve"), ("POST", "/publish"), ("PUT", "/releases")):
        refused(config.ask(method, f"{below}?{query}"), 400, "parameters")
    refused(config.node.ask("GET", f"/v1/fetch/configs/{config.path}?{query}"), 400, "parameters")


def test_a_put_by_name_changes_only_what_differs() -> None:
    node, tenant = single(), shared.fresh()
    target = f"/tenants/{tenant}/apps/shop/envs/prod/configs/db.toml"
    config = Config(node, ok(node.ask("PUT", target, b"n = 1\n"), 201)["id"], tenant, "db.toml")
    assert not ok(node.ask("PUT", target, b"n = 1\n"))["changed"]
    refused(node.ask("PUT", target, {"content": "m = 2", "schema": SCHEMA}), 400, "schema")
    assert ok(config.ask("GET"))["schema"] is None
    done = ok(node.ask("PUT", target, {"content": "n = 2", "schema": SCHEMA}))
    assert (done["changed"], done["version_id"], done["schema"]) == (True, 2, SCHEMA)
    assert config.fetch().text == "n = 2"

    for changed in (True, False):
        done = ok(node.ask("PUT", target, b"n = 2", headers={"X-Encrypt": "true"}))
        assert (done["changed"], done["is_encrypted"]) == (changed, True)
    assert config.fetch().text == "n = 2"
    assert stored(config, {"content": "n = 3"})["kek_id"], "it has gone back to the clear"
    assert not stored(config, {"content": "n = 4", "encryption": {"enabled": False}})["kek_id"]


def test_an_idempotency_key_applies_a_request_once() -> None:
    node, tenant = single(), shared.fresh()
    body = {"app": "shop", "env": "prod", "name": "app.toml", "content": "n = 1"}
    key = {"X-Idempotency-Key": shared.fresh("key")}
    first = ok(node.ask("POST", f"/tenants/{tenant}/configs", body, headers=key), 201)
    config = Config(node, first["id"], tenant, "app.toml")

    other = {"X-Idempotency-Key": shared.fresh("key")}
    refused(config.ask("POST", "/publish", {"version_id": 9}, other), 404)
    secret = {"content": "n = 2", "encryption": {"enabled": True}}
    answers = in_parallel(lambda _: ok(config.ask("POST", "/publish", secret, other)),
                          range(8), threads=8)
    assert all(each == answers[0] for each in answers)
    ok(config.ask("POST", "/rollback", {"version_id": 1}))
    assert ok(config.ask("POST", "/publish", dict(reversed(secret.items())), other)) == answers[0]
    assert (config.fetch().text, ok(config.ask("GET"))["version_count"]) == ("n = 1", 2)
    refused(config.ask("POST", "/publish", {"content": "n = 3"}, other), 409, "another request")
    refused(config.ask("POST", "/versions", secret, other), 409, "another request")
    assert ok(node.ask("POST", f"/tenants/{tenant}/configs", body, headers=key), 201) == first

    last = {"X-Idempotency-Key": shared.fresh("key")}
    for _ in range(2):
        ok(node.ask("DELETE", f"/api/v1/configs/{config.path}", headers=last))
    create(node, tenant=tenant)
    ok(node.ask("DELETE", f"/api/v1/configs/{config.path}", headers=last))
    assert config.fetch().status == 200, "the retry has deleted its successor"
    by_id, last = create(node), {"X-Idempotency-Key": shared.fresh("key")}
    for _ in range(2):
        ok(node.ask("DELETE", f"/api/v1/mgt/configs/{by_id.id}", headers=last))


def test_lists_come_in_pages() -> None:
    node, tenant = single(), shared.fresh()
    names = ["a", "a.b", "a0", "b", "c"]
    config, *_ = (create(node, name=name, tenant=tenant) for name in names)
    for limit in (1, 2, 5):
        items, _ = all_pages(node, f"{CONFIGS}?tenant={tenant}&env=prod&limit={limit}", "configs")
        assert [each["name"] for each in items] == names
    assert ok(node.ask("GET", f"{CONFIGS}?tenant={tenant}&env=test"))["count"] == 0
    for n in range(4):
        stored(config, {"content": str(n)})
    items, cursors = all_pages(node, f"{CONFIGS}/{config.id}/versions?limit=2", "versions")
    assert ([each["id"] for each in items], len(cursors)) == ([5, 4, 3, 2, 1], 2)
    for query in ("limit=0", "limit=many", "cursor=!"):
        refused(config.ask("GET", f"/versions?{query}"), 400)


def test_another_tenants_configs_stay_hidden() -> None:
    node, root = shared.guarded()
    mine, theirs = shared.fresh("a-mine"), shared.fresh("hidden")
    ok(node.ask("POST", "/sa/tenants", {"name": mine}, token=root), 201)
    token = shared.user_of(node, root, mine, "developer")
    own, hidden = (create(node, tenant=each, token=root) for each in (mine, theirs))
    items, cursors = all_pages(node, f"{CONFIGS}?limit=1", "configs", token)
    assert [each["id"] for each in items] == [own.id]
    assert not any(b"hidden" in base64.urlsafe_b64decode(each + "==") for each in cursors)

    probe = Config(node, hidden.id, theirs, hidden.name, token)
    there = probe.fetch()
    refused(probe.ask("GET"), 403)
    refused(node.ask("POST", f"/api/v1/configs/{own.path}/publish",
                     {"id": hidden.id, "version_id": 7}, token=token), 404, f"config {own.id} ")
    ok(hidden.ask("DELETE"))
    assert (there.status, there.body) == (404, probe.fetch().body)
    refused(node.ask("GET", f"/api/v1/configs/{hidden.path}", token=token), 403)
