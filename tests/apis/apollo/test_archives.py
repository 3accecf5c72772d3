"""Export and import of items, clusters and everything; the search through all items."""

import json
import re
from collections.abc import Mapping
from typing import Any

from apis.apollo.items import BY, item, lines, values, write
from apis.apollo.shared import ADMIN_TOKEN, SETTINGS, Portal, fresh, path_of
from harness.support.api_nodes import nodes
from harness.support.archives import unzipped, zipped
from harness.support.http_client import Response

Files = Mapping[str, Any]


def upload(portal: Portal, path: str, content: bytes, part: str = "file") -> Response:
    head = f'--edge\r\nContent-Disposition: form-data; name="{part}"; filename="a.zip"\r\n\r\n'
    return portal.node.ask("POST", f"/openapi/v1{path}", head.encode() + content + b"\r\n--edge--",
                           headers={"Authorization": ADMIN_TOKEN,
                                    "Content-Type": "multipart/form-data; boundary=edge"})


def imported(portal: Portal, path: str, content: bytes) -> Any:
    return upload(portal, path, content).ok().json


def not_imported(portal: Portal, words: str, path: str, content: bytes) -> None:
    answer = upload(portal, path, content)
    assert answer.status == 400 and words in answer.text, (words, answer)


def packed(files: Files) -> bytes:
    """What is no bytes goes as JSON."""
    return zipped({name: content if isinstance(content, bytes) else json.dumps(content)
                   for name, content in files.items()})


def unpacked(answer: Response) -> dict[str, Any]:
    return {name: json.loads(text) for name, text in unzipped(answer.ok().body).items()}


def test_items_go_from_one_namespace_to_another(portal: Portal) -> None:
    source, target = portal.new_app(), portal.new_app()
    route = "/apps/{}/envs/DEV/clusters/default/namespaces/{}/items/{}".format
    write(portal, path_of(source), "# head\nb=x\\ny\n\n\na=中")
    file = portal.ask("GET", route(source, "application", "export"))
    assert file.headers["Content-Disposition"] == "attachment;filename=application.properties"
    into = route(target, "application", "import")
    for _ in range(2):
        imported(portal, into, b"\xef\xbb\xbf" + file.body)
        assert lines(portal, path_of(target)) == lines(portal, path_of(source))
    for words, content in [("is empty", b""), ("export format", b"a=1"),
                           ("be a JSON array", b"{}"),
                           ("not UTF-8", '[{"key":"中","value":""}]'.encode("gbk")),
                           ("item 2: value should", b'[{"key":"b","value":""},{"key":"c"}]')]:
        not_imported(portal, words, into, content)
    assert "part named file" in upload(portal, into, file.body, part="other").text
    assert upload(portal, route(target, "none", "import"), file.body).status == 404
    portal.refused(404, "namespace not found", "GET", route(source, "none", "export"))
    assert values(portal, path_of(target)) == {"b": "x\ny", "a": "中"}


def test_a_cluster_is_exported_and_imported(portal: Portal, app: str) -> None:
    space, file = path_of(app), path_of(app, portal.new_namespace(app, "f", "json"))
    write(portal, space, "a=1\nb=2")
    write(portal, file, "{}")
    route = f"/apps/{app}/envs/DEV/clusters/default"
    answer = portal.ask("GET", f"{route}/export")
    files = unpacked(answer)
    first, second = (f"{app}/DEV/{app}+default+{name}" for name in
                     ("application.properties", "f.json"))
    assert list(files) == [first, second]
    assert re.fullmatch(rf"attachment;filename={app}\+DEV\+default\+\d+_\d{{4}}(_\d\d){{3}}.zip",
                        answer.headers["Content-Disposition"])
    write(portal, space, "a=changed\nc=3")
    portal.do("DELETE", f"{file}/items/content?{BY}")
    for words, path, content in [
            ("ConflictAction is incorrect", f"{route}/import?conflictAction=x", answer.body),
            ("another application", f"{route.replace('DEV', 'PRO')}/import", answer.body),
            ("ZIP", f"{route}/import", answer.body[:-30]),
            ("f.json: invalid json", f"{route}/import?conflictAction=cover",
             packed({**files, second: [item("content", "{")]}))]:
        not_imported(portal, words, path, content)
    portal.refused(400, "does not exist", "GET", f"{route}-none/export")
    report = imported(portal, f"{route}/import", answer.body)
    assert report == {"imported": 1,
                      "skipped": [f"{first}: the namespace already has items, and "
                                  "conflictAction is ignore"]}
    assert values(portal, space) == {"a": "changed", "c": "3"}
    assert values(portal, file) == {"content": "{}"}
    imported(portal, f"{route}/import?conflictAction=cover", answer.body)
    assert values(portal, space) == {"a": "1", "c": "3", "b": "2"}
    assert portal.do("GET", f"{space}/releases/latest") is None


def archive_of(app: str, spaces: int) -> dict[str, Any]:
    """As Apollo writes it, which is in no order."""
    files: dict[str, Any] = {}
    for number in range(spaces):
        files[f"who/{app}/DEV/{app}+east+n{number}.properties"] = [
            item("second", "2", lineNum=2, id=0), item("first", f"{app}:{number}", lineNum=1)]
        files[f"{app}+n{number}.appnamespace.metadata"] = {
            "appId": app, "name": f"n{number}", "format": "properties", "isPublic": False}
    files[f"who/{app}/DEV/east.cluster.metadata"] = {"appId": app, "name": "east", "id": 7}
    files[f"who/{app}/app.metadata"] = {
        "appId": app, "name": "Shop", "orgId": "TEST1", "orgName": "Tests", "ownerName": "../who",
        "ownerEmail": "who@example.com", "isDeleted": False}
    return files


def test_everything_moves_to_another_server() -> None:
    with (nodes(1, SETTINGS, name="apollo-old") as (first,),
          nodes(1, SETTINGS, name="apollo-new") as (second,)):
        old, new = Portal(first), Portal(second)
        # More files than one step of an import has, more rows than one page of an export.
        files = archive_of("big", 260)
        not_imported(old, "last.properties: value too long", "/import?envs=DEV", packed(
            {**files, "who/big/DEV/big+east+last.properties": [item("k", "v" * 20001)]}))
        assert old.do("GET", "/apps") == []
        report = imported(old, "/import?envs=DEV", packed(
            {**files, "who/big/UAT/big+default+n0.properties": [], "notes.txt": b"",
             "__MACOSX/who/big/._app.metadata": b"\0"}))
        assert report["imported"] == len(files) and len(report["skipped"]) == 2, report
        assert list(values(old, path_of("big", "n259", "east"))) == ["first", "second"]

        owner, user = old.new_app(), old.new_app()
        old.new_cluster(user, "west")
        common = old.new_namespace(owner, "common", public=True)
        old.do("POST", f"/namespaces?{BY}", [
            {"appId": user, "env": "DEV", "clusterName": "west", "appNamespaceName": common}])
        write(old, path_of(user, common, "west"), "# mine\nk=own")
        write(old, path_of(owner, common, env="PRO"), "k=public")
        branch = old.do("POST", f"{path_of(owner)}/branches?{BY}")["clusterName"]
        answer = old.ask("GET", "/configs/export?envs=dev,PRO")
        exported = unpacked(answer)
        assert {"_.._who/big/app.metadata", f"{owner}+common.appnamespace.metadata",
                f"apollo/{user}/DEV/west.cluster.metadata",
                f"apollo/{owner}/PRO/{owner}+default+common.properties"} <= set(exported)
        assert not any(branch in name for name in exported)
        assert imported(new, "/configs/import?envs=DEV,PRO", answer.body)["skipped"] == []
        again = unpacked(new.ask("GET", "/configs/export?envs=DEV,PRO"))
        assert {name: again.get(name) for name in exported} == exported
        assert not any("/PRO/" in name for name in unpacked(
            new.ask("GET", "/configs/export?envs=DEV")))

        search = "/global-search/item-info/by-key-or-value"
        many = new.do("GET", f"{search}?key=first")
        assert many["hasMoreData"] and len(many["body"]) == 200 and "DEV" in many["message"]
        last = new.do("GET", f"{search}?value=big:99")
        assert [hit["namespaceName"] for hit in last["body"]] == ["n99"]


def test_an_invalid_archive_changes_nothing(portal: Portal) -> None:
    app = fresh()
    files = archive_of(app, 1)
    folder = f"who/{app}/DEV"
    faults: list[tuple[str, Files]] = [
        ("undefined.properties: ", {f"{folder}/{app}+east+undefined.properties": []}),
        ("not a known format", {f"{folder}/{app}+east+n0.ini": []}),
        ("appId+cluster+namespace", {f"{folder}/n0.properties": []}),
        ("same namespace", {f"{folder}/{app}+EAST+n0.properties": []}),
        ("missing or invalid", {f"{folder}/x.cluster.metadata": {"appId": app, "name": "a b"}})]
    for words, more in faults:
        not_imported(portal, words, "/configs/import?envs=DEV", packed({**files, **more}))
    not_imported(portal, "envs is required", "/configs/import", packed(files))
    not_imported(portal, "is empty", "/configs/import?envs=DEV", packed({"notes.txt": b""}))
    portal.refused(400, "invalid env", "GET", "/configs/export?envs=DEV,MOON")
    assert portal.do("GET", f"/apps?appIds={app}") == []


def test_items_are_found_by_key_and_value(portal: Portal, app: str) -> None:
    word = fresh("Needle") + "."
    portal.put(path_of(app), {f"a.{word}": "one", "b": f"a {word}"})
    portal.put(path_of(app, env="PRO"), {f"c.{word}": "two"})
    route = "/global-search/item-info/by-key-or-value"
    for query, keys in [(f"key={word.lower()}", [f"a.{word}", f"c.{word}"]),
                        (f"value={word}", ["b"]), (f"key=b&value={word}x", [])]:
        assert [hit["key"] for hit in portal.do("GET", f"{route}?{query}")["body"]] == keys
    assert portal.do("GET", f"{route}?key={word}&value=tw") == {
        "code": 200, "hasMoreData": False, "message": "OK", "body": [
            {"appId": app, "envName": "PRO", "clusterName": "default",
             "namespaceName": "application", "key": f"c.{word}", "value": "two"}]}
    portal.refused(400, "at least one search criterion", "GET", route)
