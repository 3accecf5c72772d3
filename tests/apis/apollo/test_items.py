"""Items: one by one, as a text, across clusters; their limits, the lock and commits."""

import base64
import functools
import json
from typing import Any
from urllib.parse import quote

from apis.apollo.callers import give, new_consumer
from apis.apollo.items import BY, item, lines, values, write
from apis.apollo.releasing import setting
from apis.apollo.shared import USER, Portal, cluster, path_of, single

dev_setting = functools.partial(setting, store="envs/DEV/config-db")


def script_of(app: str, name: str = "", envs: str = "") -> Portal:
    """A consumer: unlike a user it says in whose name it acts."""
    script = new_consumer(Portal(single()))
    give(script, app, name, envs)
    return script


def test_items_are_created_updated_paged_and_deleted() -> None:
    app = Portal(single()).new_app()
    portal, space = script_of(app), path_of(app)
    made = portal.do("POST", f"{space}/items", item("z", 12, type="1", comment="why"))
    assert (made["value"], made["type"], made["comment"]) == ("12", 1, "why"), made
    # The words of other operations are keys like any.
    portal.put(space, {"diff": "d", "Z": "upper", "a": ""})
    portal.do("PUT", f"{space}/items/z", item("z", "13", dataChangeLastModifiedBy="editor"))
    changed = portal.do("GET", f"{space}/items/z")
    assert (changed["dataChangeCreatedBy"], changed["dataChangeLastModifiedBy"]) == (USER, "editor")
    assert portal.do("GET", f"{space}/items/diff")["value"] == "d"
    page = portal.do("GET", f"{space}/items?page=1&size=3")
    assert (page["page"], page["total"], [one["key"] for one in page["content"]]) == (1, 4, ["a"])
    portal.do("DELETE", f"{space}/items/diff?{BY}")
    for status, words, method, path, body in [
            (400, "item already exists for itemKey:z", "POST", "items", item("z", "x")),
            (400, "value should not be null", "POST", "items", item("k", None)),
            (400, "value must be a string", "POST", "items", item("k", {})),
            (400, "type is invalid", "POST", "items", item("k", "v", type=4)),
            (400, "exceed 256", "POST", "items", item("k", "v", comment="c" * 257)),
            (400, "key and dataChangeCreatedBy", "POST", "items", item(" ", "v")),
            (400, "not consistent", "PUT", "items/z", item("Z", "v")),
            (404, "itemKey:k", "PUT", "items/k", item("k", "v")),
            (404, "itemKey:diff", "GET", "items/diff", None),
            (404, "itemKey:diff", "DELETE", f"items/diff?{BY}", None),
            (400, "operator", "DELETE", "items/z", None),
            (400, "size", "GET", "items?size=0", None),
            (400, "items/synchronize", "POST", "items/z", {})]:
        portal.refused(status, words, method, f"{space}/{path}", body)
    portal.refused(404, "namespace not found", "GET", f"{space}-none/items")
    assert list(values(portal, space).items()) == [("z", "13"), ("Z", "upper"), ("a", "")]


def test_encoded_keys_are_read_in_both_alphabets(portal: Portal) -> None:
    space = path_of(portal.new_app())
    key = "k???>>>/中\\"
    plain = base64.b64encode(key.encode()).decode()
    assert "/" in plain or "+" in plain
    safe = base64.urlsafe_b64encode(key.encode()).decode()
    portal.do("PUT", f"{space}/encodedItems/{quote(plain, safe='')}?createIfNotExists=true",
              item(key, "v"))
    for path in (f"encodedItems/{safe}", f"encodedItems/{safe.rstrip('=')}",
                 f"items/{quote(key, safe='')}"):
        assert portal.do("GET", f"{space}/{path}")["key"] == key
    for bad in ("!!!", "_w", "="):
        portal.refused(400, "Invalid encoded key", "GET", f"{space}/encodedItems/{bad}")
    portal.do("DELETE", f"{space}/encodedItems/{safe}?{BY}")
    assert not lines(portal, space)


def test_a_text_replaces_the_items(portal: Portal) -> None:
    space = path_of(portal.new_app())
    portal.do("POST", f"{space}/items", item("kept", "1", type=1, comment="stays"))
    portal.put(space, {"gone": "x"})
    write(portal, space, "\ufeff# head\r\n url = a=b \r\n\r\n! too\r\nkept=2\r\nl=x\\ny\r\n\r\n")
    wanted = [("", "", "# head"), ("url", "a=b", ""), ("", "", ""), ("", "", "! too"),
              ("kept", "2", "stays"), ("l", "x\ny", "")]
    assert lines(portal, space) == wanted
    assert portal.do("GET", f"{space}/items/kept")["type"] == 1
    for words, body in [
            ("line:2 key value must separate by '='", {"configText": "a=1\nb"}),
            ("line:1 has no key", {"configText": "=1"}),
            ("repeated keys: [a]", {"configText": "a=1\nA=2"}),
            ("at most 20000 lines", {"configText": "#\n" * 20001}),
            ("value too long", {"configText": "a=1\nb=" + "v" * 20001}),
            ("namespace not exist", {"configText": "a=1", "namespaceId": 10**12}),
            ("format of this namespace is properties", {"configText": "{}", "format": "json"}),
            ("configText is required", {})]:
        portal.refused(400, words, "PUT", f"{space}/items?{BY}", body)
    assert lines(portal, space) == wanted
    write(portal, space, "# head\ra=1\rb=2\r")
    assert lines(portal, space) == [("", "", "# head"), ("a", "1", ""), ("b", "2", "")]
    write(portal, space, "a=1\r2\nb=2")
    assert lines(portal, space) == [("a", "1\r2", ""), ("b", "2", "")]
    write(portal, space, "l=1\n! too\nurl=2")
    assert lines(portal, space) == [("l", "1", ""), ("", "", "! too"), ("url", "2", "")]
    assert portal.release(space)["configurations"] == {"l": "1", "url": "2"}


def test_stored_keys_that_differ_in_case_can_be_saved_as_text(portal: Portal) -> None:
    space = path_of(portal.new_app())
    portal.put(space, {"Key": "1", "KEY": "2"})
    text = "Key=3\nKEY=4\nmore=5"
    assert portal.do("POST", f"{space}/items/validation", {"configText": text}) is None
    write(portal, space, text)
    for wrong in ("Key=1\nKey=2", "Key=1\nKEY=2\nkey=3", "key=1\nKEY=2"):
        portal.refused(400, "repeated keys: [key]", "PUT", f"{space}/items?{BY}",
                       {"configText": wrong})
    assert values(portal, space) == {"Key": "3", "KEY": "4", "more": "5"}


def test_files_have_to_be_well_formed(portal: Portal, app: str) -> None:
    for form, good, wrong in [("json", '{"a": 1}\r\n', ['{"a": ', "{} x"]),
                              ("yml", "a: 1\n---\na: 2\n", ["a: 1\na: 2", "a: 1\n---\nb: ["]),
                              ("xml", "<a/>", ["<a>"]), ("txt", "{ <\n\n", [])]:
        space = path_of(app, portal.new_namespace(app, "file", form))
        write(portal, space, f"\ufeff{good}")
        assert portal.do("POST", f"{space}/items/validation", {"configText": good}) is None
        for text in wrong:
            words = f"invalid {form} content: line"
            portal.refused(400, words, "PUT", f"{space}/items/content", item("content", text))
            portal.refused(400, words, "PUT", f"{space}/items?{BY}", {"configText": text})
            portal.refused(400, words, "POST", f"{path_of(app)}/items/validation",
                           {"configText": text, "format": form.upper()})
        assert values(portal, space) == {"content": good}
    portal.refused(400, "invalid namespace format", "POST", f"{path_of(app)}/items/validation",
                   {"configText": "", "format": "ini"})


def test_limits_count_as_java_does_and_follow_the_settings(portal: Portal, app: str) -> None:
    space = path_of(app)
    route = f"{space}/items"
    portal.do("POST", route, item("中" * 128, "😀" * 10000))
    portal.refused(400, "key too long. length limit:128", "POST", route, item("k" * 129, ""))
    portal.refused(400, "length limit:20000", "POST", route, item("k", "😀" * 10000 + "v"))
    with dev_setting(portal, "item.value.length.limit", "10"):
        portal.refused(400, "length limit:10\"", "POST", route, item("k", "v" * 11))
        with dev_setting(portal, "appid.value.length.limit.override", f'{{"x": 1, "{app}": 12}}'):
            portal.do("POST", route, item("k", "v" * 12))
            portal.refused(400, "length limit:12", "POST", route, item("l", "v" * 13))
            branch = portal.do("POST", f"{space}/branches?{BY}")["clusterName"]
            shown = portal.do("GET", f"{space}?extendInfo=true")["items"][0]
            number = shown["extendInfo"]["namespaceId"]
            with dev_setting(portal, "namespace.value.length.limit.override", f"{{{number}:14}}"):
                for where in (space, path_of(app, cluster_name=branch)):
                    portal.refused(400, "limit:14", "POST", f"{where}/items", item("l", "v" * 15))
    with (dev_setting(portal, "item.num.limit.enabled", "true"),
          dev_setting(portal, "item.num.limit", "2")):
        portal.refused(400, "maximum number of items (2)", "POST", route, item("third", ""))
        write(portal, space, "# no item\na=1\nb=2")
    full = "".join(f"k{number}={'v' * 20000}\n" for number in range(209))
    write(portal, space, full)
    portal.refused(400, "4194304 bytes", "POST", route, item("more", "v" * 20000))
    assert len(portal.release(space)["configurations"]) == 209


def test_the_first_editor_has_the_lock() -> None:
    app = Portal(single()).new_app()
    portal, space = script_of(app), path_of(app)
    portal.release(space, {"k": "released"})
    free = {"namespaceName": "application", "isLocked": False}
    portal.put(space, {"k": "without the switch"})
    with dev_setting(Portal(single()), "namespace.lock.switch", "true"):
        assert portal.do("GET", f"{space}/lock") == free
        portal.put(space, {"k": "edited"})
        assert portal.do("GET", f"{space}/lock") == {**free, "isLocked": True, "lockedBy": USER}
        for method, path, body in [("PUT", "items/k", item("k", "x")), ("DELETE", "items/k", None),
                                   ("PUT", "items", {"configText": "k=x"}),
                                   ("POST", "items/revocation", None)]:
            portal.refused(400, f"namespace:application is modified by {USER}", method,
                           f"{space}/{path}?operator=other", body)
        portal.put(space, {"k": "released"})
        assert portal.do("GET", f"{space}/lock") == free
        portal.do("DELETE", f"{space}/items/k?operator=other")
        assert portal.do("GET", f"{space}/lock")["lockedBy"] == "other"
    portal.refused(404, "namespace not found", "GET", f"{space}-none/lock")


def test_revocation_brings_back_what_is_released(portal: Portal, app: str) -> None:
    space = path_of(app)
    write(portal, space, "# head\na=1\nb=2\nc=3")
    portal.do("PUT", f"{space}/items/b", item("b", "2", type=1, comment="two"))
    portal.release(space)
    released = lines(portal, space)
    portal.do("DELETE", f"{space}/items/b?{BY}")
    portal.put(space, {"a": "changed", "d": "new"})
    portal.do("POST", f"{space}/items/revocation?{BY}")
    assert lines(portal, space) == released
    assert portal.do("GET", f"{space}/items/b")["type"] == 1

    branch = portal.do("POST", f"{space}/branches?{BY}")["clusterName"]
    gray = path_of(app, cluster_name=branch)
    portal.put(gray, {"a": "gray"})
    portal.do("POST", f"{space}/branches/{branch}/releases",
              {"releaseTitle": "gray", "releasedBy": USER})
    portal.put(gray, {"a": "grayer", "b": "too"})
    portal.do("POST", f"{gray}/items/revocation?{BY}")
    shown = portal.do("GET", f"{space}/branches/{branch}/items")
    assert [(one["key"], one["value"]) for one in shown] == [("a", "gray")]
    portal.new_cluster(app, "other")
    portal.refused(404, "namespace not found", "GET", f"{space}/branches/other/items")


def test_commits_show_who_changed_what(portal: Portal, app: str) -> None:
    space = path_of(app)
    write(portal, space, "a=1\nb=a")
    write(portal, space, "# moves the lines\na=1\nb=a")
    script_of(app).do("PUT", f"{space}/items?operator=other", {"configText": "b=2"})
    portal.put(space, {"c": "a"})
    route = f"/apps/{app}/envs/DEV/clusters/default/namespaces/application/commits"
    commits = portal.do("GET", route)
    assert [one["dataChangeCreatedBy"] for one in commits] == [USER, "other", USER]
    sets = json.loads(commits[1]["changeSets"])
    assert not sets["createItems"] and [one["key"] for one in sets["deleteItems"]] == ["a"]
    assert [(one["oldItem"]["value"], one["newItem"]["value"])
            for one in sets["updateItems"]] == [("a", "2")]
    assert portal.do("GET", f"{route}?key=a") == commits[1:]
    assert portal.do("GET", f"{route}?key=a&page=1&size=1") == commits[2:]
    portal.refused(400, "page", "GET", f"{route}?page=-1")


def sync_body(app: str, *targets: tuple[str, str]) -> dict[str, Any]:
    return {"syncItems": [item("same", "1"), item("differs", "new"), item("added", "3")],
            "syncToNamespaces": [{"appId": app, "env": env, "clusterName": name,
                                  "namespaceName": "application"} for env, name in targets]}


def test_items_are_compared_and_synchronized_whole() -> None:
    portal, other = (Portal(node) for node in cluster()[:2])
    app = portal.new_app()
    space, far = path_of(app), path_of(app, env="PRO")
    before = {"own": "0", "same": "1", "differs": "old"}
    portal.put(far, before)
    broken = sync_body(app, ("pro", "default"), ("DEV", "none"))
    found, missing = other.do("POST", f"{space}/items/diff", broken)
    assert found["namespace"]["env"] == "PRO" and "message" not in found
    assert [[one["key"] for one in found[part]] for part in
            ("createItems", "updateItems", "deleteItems")] == [["added"], ["differs"], []]
    assert "namespace not exist" in missing["message"] and not missing["createItems"]
    route = f"{space}/items/synchronize?{BY}"
    good = sync_body(app, ("PRO", "default"), ("DEV", "default"))
    for words, body in [("namespace not exist", broken), ("syncToNamespaces", sync_body(app)),
                        ("invalid env", sync_body(app, ("MOON", "default"))),
                        ("of the path", sync_body(portal.new_app(), ("DEV", "default"))),
                        ("twice", {**good, "syncItems": [item("a", "1"), item("a", "2")]})]:
        portal.refused(400, words, "POST", route, body)
    assert values(other, far) == before
    portal.do("POST", route, good)
    assert values(other, far) == {**before, "differs": "new", "added": "3"}
    assert list(values(other, space)) == ["same", "differs", "added"]


def test_each_target_needs_permission(portal: Portal, app: str) -> None:
    script = script_of(app, "application", "DEV")
    space, far = path_of(app), path_of(app, env="PRO")
    route = f"{space}/items/synchronize?{BY}"
    script.refused(403, "denied", "POST", route,
                   sync_body(app, ("DEV", "default"), ("PRO", "default")))
    for method, path in [("POST", "items"), ("PUT", "items"), ("PUT", "items/k"),
                         ("DELETE", "items/k"), ("POST", "items/revocation"),
                         ("POST", "items/validation")]:
        script.refused(403, "denied", method, f"{far}/{path}?{BY}", item("k", "v", configText=""))
    assert not lines(script, space) and not lines(script, far)
    script.do("POST", route, sync_body(app, ("DEV", "default")))
    assert len(lines(script, space)) == 3
    for path in ("/configs/export?envs=DEV", "/global-search/item-info/by-key-or-value?key=a",
                 f"/apps/{app}/envs/DEV/clusters/default/export"):
        script.refused(403, "denied", "GET", path)
