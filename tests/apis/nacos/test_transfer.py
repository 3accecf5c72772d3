"""Import, export, clone and validation of configs."""

import contextlib
import json
import urllib.parse
import zipfile
from dataclasses import dataclass, replace
from typing import Any

from clients.support.accounts import FORM, Admin, User, ask, log_in
from harness.support.archives import MULTIPART, multipart, unzipped, zipped
from harness.support.cluster import three_nodes
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from harness.support.stopping import CheckedServer

MAX_WAIT_S = 120
V1, ADMIN, CONSOLE = "/v1/cs/configs", "/v3/admin/cs/config", "/v3/console/cs/config"
APIS = (V1, ADMIN, CONSOLE)
METADATA = "metadata:\n- appName: shop\n  dataId: a.yml\n  group: G\n  type: yaml\n"
PLAIN = {"G/a.yml": "a: 1\r\n", ".metadata.yml": METADATA}


@dataclass(frozen=True)
class Space:
    """A namespace, as somebody reaches it at one node."""

    node: Server
    name: str = "public"
    token: str = ""

    def another(self, name: str) -> Space:
        ask(self.node, "POST", "/v1/console/namespaces", self.token, customNamespaceId=name,
            namespaceName=name)
        return replace(self, name=name)

    def send(self, path: str, query: dict[str, str], body: bytes | None = None,
             kind: str = FORM) -> tuple[int, bytes]:
        response = fetch("GET" if body is None else "POST", self.node.url(path), body, query=query,
                         headers={"Content-Type": kind}, token=self.token, timeout_s=MAX_WAIT_S)
        return response.status, response.body

    def post(self, path: str, **form: str) -> tuple[int, bytes]:
        return self.send(path, {"namespaceId": self.name}, urllib.parse.urlencode(form).encode())

    def publish(self, name: str, content: str, group: str = "G", **more: str) -> None:
        data(self.post(ADMIN, dataId=name, groupName=group, content=content, **more))

    def detail(self, name: str, group: str = "G") -> Any:
        return data(self.send(ADMIN, {"namespaceId": self.name, "groupName": group,
                                      "dataId": name}))

    def load(self, archive: bytes, api: str = ADMIN, **more: str) -> tuple[int, bytes]:
        path, query = ((V1, {"import": "true", "namespace": self.name}) if api == V1
                       else (api + "/import", {"namespaceId": self.name}))
        return self.send(path, query, multipart({"file": archive, **more}), MULTIPART)

    def export(self, api: str = ADMIN, **more: str) -> tuple[int, bytes]:
        if api == V1:
            return self.send(V1, {"exportV2": "true", "tenant": self.name, **more})
        return self.send(api + ("/export" if api == ADMIN else "/export2"),
                         {"namespaceId": self.name, **more})

    def clone(self, orders: list[tuple[str, str, str]], api: str = ADMIN,
              **more: str) -> tuple[int, bytes]:
        """Each order: id, new group, new name."""
        keys = (("configId", "targetGroupName", "targetDataId") if api == ADMIN
                else ("cfgId", "group", "dataId"))
        query = {V1: {"clone": "true", "tenant": self.name}, ADMIN: {"namespaceId": self.name},
                 CONSOLE: {"targetNamespaceId": self.name}}[api]
        body = json.dumps([dict(zip(keys, order, strict=True)) for order in orders])
        return self.send(api if api == V1 else api + "/clone", query | more, body.encode(),
                         "application/json")

    def contents(self, **more: str) -> dict[str, str]:
        files = unzipped(self.export(**more)[1])
        del files[".metadata.yml"]
        return files


def data(answer: tuple[int, bytes]) -> Any:
    assert answer[0] == 200 and json.loads(answer[1])["code"] in (0, 200), answer
    return json.loads(answer[1])["data"]


def names(*those: str) -> list[dict[str, str]]:
    return [{"dataId": name, "group": "G"} for name in those]


def test_export_and_import_preserve_configs() -> None:
    configs = {
        "app.yml": {"type": "yaml", "appName": "shop", "configTags": "a,b",
                    "desc": " 订单: \"x\" \\ #\n\t\x85\u2028😀"},
        "007": {"appName": "null", "desc": "~"},
        "cipher-aes-db.json": {"type": "json", "encryptedDataKey": "a+b/c=="}}
    fields = ("content", "md5", "appName", "encryptedDataKey", "type", "configTags", "desc")

    def held(space: Space, count: int = len(fields)) -> list[list[str]]:
        return [[one[field] for field in fields[:count]] for one in map(space.detail, configs)]

    with CheckedServer() as node:
        source = Space(node)
        assert unzipped(source.export(V1, export="true", exportV2="")[1]) == {}
        for name, more in configs.items():
            source.publish(name, f"\ufeff{name}\r\n" + "值\0" * 200, **more)
        orders = [(source.detail(name)["id"], "", "") for name in configs]
        for number, api in enumerate(APIS):
            imported, cloned = source.another(f"in-{number}"), source.another(f"copy-{number}")
            data(imported.load(source.export(api)[1], api))
            data(cloned.clone(orders, api))
            assert held(imported) == held(cloned) == held(source), api
        older, archive = source.another("older"), source.export(V1, export="true", exportV2="")[1]
        assert "G.app~yml.app=shop\r\n" in unzipped(archive)[".meta.yml"]
        data(older.load(archive))
        assert held(older, 5) == held(source, 5)
        for key, value in (("dataId", "app*"), ("appName", "shop"), ("configTags", "b"),
                           ("ids", orders[0][0])):
            assert list(source.contents(**{key: value})) == ["G/app.yml"], key
        source.publish("x", "would be unpacked above its folder", "..")
        source.publish(".", "would be its own folder")
        for form in ({}, {"export": "true", "exportV2": ""}):
            dots = source.another(f"dots-{len(form)}")
            archive = source.export(V1, **form)[1]
            assert {"%2E%2E/x", "G/%2E"} <= set(unzipped(archive))
            data(dots.load(archive))
            assert dots.contents() == source.contents()


def test_policies_resolve_conflicts() -> None:
    files = {"G/a": "new", "G/b": "new", "G/c": "new"}
    expected = {
        "ABORT": ({"succCount": 1, "skipCount": 1, "failData": names("b"), "skipData": names("c")},
                  {"G/a": "new", "G/b": "old"}),
        "SKIP": ({"succCount": 2, "skipCount": 1, "skipData": names("b")}, files | {"G/b": "old"}),
        "OVERWRITE": ({"succCount": 3, "skipCount": 0}, files)}
    with CheckedServer() as node:
        source = Space(node)
        source.publish("original", "new", "other")
        orders = [(source.detail("original", "other")["id"], "G", name) for name in "abc"]
        for number, api in enumerate(APIS):
            for policy, outcome in expected.items():
                for how in ("import", "clone"):
                    space = source.another(f"{how}-{policy}-{number}")
                    space.publish("b", "old")
                    answer = (space.clone(orders, api, policy=policy) if how == "clone"
                              else space.load(zipped(files), api, policy=policy))
                    assert (data(answer), space.contents()) == outcome, (space.name, answer)
        assert source.load(zipped(files), policy="replace")[0] == 400
        assert source.clone([*orders, orders[0]])[0] == 400
        assert list(source.contents()) == ["other/original"]


def inside(folder: str, slash: str = "/") -> dict[str, str]:
    files = {"": "", "G/": "", **PLAIN}
    return {f"{folder}/{name}".replace("/", slash): text for name, text in files.items()}


def test_archives_from_other_tools_are_imported() -> None:
    fork = b"\0\5\26\7\0\2\xff"
    archives = {
        "stored": zipped(PLAIN, method=zipfile.ZIP_STORED),
        "finder": zipped({**inside("导出 2"), "导出 2/G/.DS_Store": b"\0\xff",
                          "__MACOSX/导出 2/G/._a.yml": fork, "导出 2/G/._a.yml": fork,
                          "__MACOSX/导出 2/._.metadata.yml": fork}, "utf-8", streamed=True),
        "explorer": zipped({**inside("新建文件夹/export"), "Thumbs.db": b"\xd0"}, "gbk"),
        "powershell": zipped(inside("Größe", "\\"), "cp437"),
        "tar": zipped(inside(".")),
        "notepad": zipped(PLAIN | {".metadata.yml": "\ufeff" + METADATA.replace("\n", "\r\n")}),
        "older": zipped({"x/G/a.yml": PLAIN["G/a.yml"], "x/G/.DS_Store": b"\xff",
                         "x/.meta.yml": "\ufeffG.a~yml.app=shop\r\n\r\n"})}
    with CheckedServer(settings={"core.param.check.enabled": "false"}) as node:
        for name, archive in archives.items():
            space = Space(node).another(name)
            assert data(space.load(archive)) == {"succCount": 1, "skipCount": 0}, name
            assert unzipped(space.export()[1]) == PLAIN, name
        # The second byte of 乗 is a backslash; öß is a character of GBK, too.
        for code_page, name in (("gbk", "订单/配置乗.yml"), ("cp437", "G/größe.yml")):
            space = Space(node).another(code_page)
            data(space.load(zipped({f"folder/{name}": "x", "__MACOSX/._folder": fork}, code_page)))
            assert space.contents() == {name: "x"}, code_page
        strange = ["../x", "../../x/y", "/G/x", "a/b/c", "alone"]
        reply = data(Space(node).load(zipped(dict.fromkeys(["G/a", *strange], "x"))))
        assert [each["itemName"] for each in reply["unrecognizedData"]] == strange
        assert Space(node).contents() == {"G/a": "x"}


def test_bad_archives_change_nothing() -> None:
    def beside(name: str, content: str | bytes) -> bytes:
        return zipped({"G/a.yml": "a: 1", name: content})

    size = 129 << 20
    bomb = beside("G/b", bytes(size))
    stored = zipped({"G/a": "fine", "G/b": "intact"}, method=zipfile.ZIP_STORED)
    cases = [
        (stored[:-30], 100004, "not a ZIP"),
        (stored.replace(b"intact", b"broken"), 100004, "G/b: CRC"),
        (beside("G\\a.yml", "x"), 100004, "twice"),
        (bomb, 100004, "unpacks to more"),
        (bomb.replace(size.to_bytes(4, "little"), b"\1\0\0\0"), 100004, ""),
        (beside(".meta.yml", "a=b\r\nc\r\n"), 100002, "line 2"),
        (beside(".metadata.yml", METADATA + "\t- x"), 100002, "line 6"),
        (beside(".metadata.yml", "[" * 100_000), 100002, "levels"),
        (beside(".metadata.yml", METADATA.replace("yaml", "jaml")), 100002, "jaml"),
        (beside(".metadata.yml", ""), 100002, "metadata:"),
        (beside("G/b", "名=值".encode("gbk")), 20002, "G/b: the content is not UTF-8"),
        (beside("G/b", ""), 20002, "G/b: content is blank"),
        (beside("G/b - Copy", "x"), 20002, "G/b - Copy"),
        (beside("G/b.json", "{\n,}"), 20002, "G/b.json: line 2")]
    with CheckedServer() as node:
        space = Space(node)
        for archive, code, cause in cases:
            answer = space.load(archive, validate="true")[1].decode()
            assert json.loads(answer)["code"] == code and cause in answer, (cause, answer)
            assert not space.contents(), cause


def test_an_import_stops_at_the_quota() -> None:
    settings = {"config.capacity.limit-check": "true", "config.capacity.default-tenant-quota": 3}
    with CheckedServer(settings=settings) as node:
        space = Space(node).another("small")
        status, body = space.load(zipped({f"G/{name}": "x" for name in "abcde"}))
        reply = json.loads(body)
        assert status != 200 and "quota" in reply["message"], reply
        assert reply["data"]["succCount"] == len(space.contents()) == 3, reply


def test_each_config_needs_permission() -> None:
    with CheckedServer(settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        public = Space(node, token=admin.token())
        public.publish("secret", "x")
        secret = public.detail("secret")["id"]
        user = admin.add(User("shop"), ("own:*:*", "rw"), ("shared:G:*", "rw"))
        token = str(log_in(node, user)["accessToken"])
        own, shared = (replace(public.another(name), token=token) for name in ("own", "shared"))
        for api in APIS:
            data(own.load(zipped(PLAIN), api, policy="OVERWRITE"))
            mine = own.detail("a.yml")["id"]
            data(own.clone([(mine, "", "b")], api, policy="SKIP"))
            assert "G/b" in unzipped(own.export(api)[1])
            foreign, nobody = replace(own, name="public"), replace(own, token="")
            refused = [
                nobody.load(zipped(PLAIN), api), nobody.export(api), foreign.export(api),
                foreign.load(zipped(PLAIN), api, tenant="own"), own.export(api, ids=secret),
                own.clone([(secret, "", "")], api), foreign.clone([(mine, "", "")], api),
                shared.load(zipped({"G/a": "x", "H/a": "x"}), api, group="G", groupName="G"),
                shared.clone([(mine, "H", "")], api, group="G", groupName="G")]
            assert {status for status, _ in refused} == {403}, (api, refused)
        assert own.detail("a.yml")["createUser"] == "shop"
        data(shared.load(zipped({"G/z": "x"}), groupName="G"))
        assert replace(public, name="shared").contents() == {"G/z": "x"}
        assert list(public.contents()) == ["G/secret"]


def test_many_configs_are_transferred_on_three_nodes() -> None:
    files = {f"G{number % 7}/c{number}": f"n={number}" for number in range(700)}
    with three_nodes() as nodes:
        first, second, third = (Space(node) for node in nodes)
        first.publish("c300", "n=300", "G6")
        reply = data(first.load(zipped(files)))
        assert (reply["succCount"], reply["skipCount"]) == (300, 399), reply["failData"]
        assert data(second.load(zipped(files), policy="SKIP"))["succCount"] == 399
        wait_until(lambda: third.contents() == files, MAX_WAIT_S, "the third exports all")
        copy = third.another("copy")
        data(copy.clone([(third.detail("c0", "G0")["id"], "", "")]))
        assert copy.contents() == {"G0/c0": "n=0"}


def attributes(count: int) -> str:
    return "<!ATTLIST a " + " ".join(f"n{n} CDATA #IMPLIED" for n in range(count)) + ">"


WELL_FORMED = {
    "json": '{\n"a": [1e3, null, "值"]\n}',
    "yaml": "a: &x {k: k}\nb:\n  <<: *x\n  a: ${HOME:x}\n---\na: 2\n",
    "xml": '<?xml version="1.0" encoding="GBK"?>\n<!DOCTYPE a SYSTEM "absent.dtd">\n<a>值</a>',
    "toml": "[a.b]\nc = 1979-05-27\n",
    "properties": "# C:\\users\na=\\u00e4 \\\n  b\nalone\n"}
LAUGHS = "".join(f'<!ENTITY e{n + 1} "{f"&e{n};" * 10}">' for n in range(9))
MALFORMED = [
    ("json", '{\n"a": 1,\n}', 3, "at '}'"), ("json", "{}\n{}", 2, "extra"),
    ("json", "[\n1", 2, "end of input"), ("json", "[" * 50_000, 1, "levels"),
    ("yaml", "a:\n\tb: 1", 2, "cannot start any token"), ("yaml", 'a: "x\nb: 1', 2, "from line 1"),
    ("yaml", "a: 1\nb: [a]\na: 2", 3, "duplicate key 'a'"), ("yaml", "a: 1\nb: *c", 2, "anchor"),
    ("yaml", "- x\n" * 9_000 + "- \1", 9_001, "control"),
    ("xml", "<a>\n<b></a>", 2, "mismatched"), ("xml", "<a>" * 999, 1, "levels"),
    ("xml", f'<!DOCTYPE a [<!ENTITY e0 "{"x" * 999}">{LAUGHS}]><a>&e9;</a>', 1, "amplification"),
    ("xml", f'<!DOCTYPE a [<!ENTITY e "{"x" * 2000}">]><a>{"&e;" * 1_000}</a>', 1, "amplification"),
    ("xml", f"<!DOCTYPE a [{attributes(10_001)}]><a/>", 1, "more than 10000 attributes"),
    ("xml", f"<!DOCTYPE r [{attributes(5_000)}]><r>{'<a/>' * 10_001}</r>", 1, "element 'a'"),
    ("toml", "a = 1\na = 2", 2, "redefine"), ("toml", "a." * 200_000 + "a = 1", 1, "parts"),
    ("toml", "a = 1\né = 2", 2, "é"), ("toml", "[=", 1, "key"),
    ("properties", "a=1\nb=C:\\users", 2, "escape")]


def test_validation_errors_have_a_line_and_cause() -> None:
    with CheckedServer() as node:
        space = Space(node)
        for kind, text in WELL_FORMED.items():
            for content in (text, "\ufeff" + text.replace("\n", "\r\n")):
                reply = data(space.post(CONSOLE + "/validate", dataId=f"a.{kind}", content=content))
                assert reply == {"valid": True}, (kind, reply)
        for kind, text, line, cause in MALFORMED:
            reply = data(space.post(ADMIN + "/validate", type=kind, content=text))
            assert not reply["valid"] and reply["line"] == line and cause in reply["cause"], reply
        assert space.post(ADMIN + "/validate", type="html", content="<")[0] == 400


def check_publishes(node: Server, **asking: str) -> None:
    space, key = Space(node), {"dataId": "a", "group": "G"}
    for path in (*APIS, "/v2/cs/config", ADMIN + "/gray"):
        status, body = space.post(path, groupName="G", type="json", content="\n{", **key, **asking)
        assert status == 400 and b"line 2" in body, (path, body)
    with contextlib.closing(GrpcConnection(node.host, node.sdk_port, MAX_WAIT_S)) as sdk:
        sent = {**key, "additionMap": {"type": "json", **asking}}
        reply = sdk.call("ConfigPublishRequest", {**sent, "content": " " * 9_000 + "\n{"})[1]
        assert reply["resultCode"] != 200 and "line 2" in reply["message"], reply
        assert not space.contents()
        sdk.call("ConfigPublishRequest", {**sent, "content": "{}"})
    assert space.contents() == {"G/a": "{}"}


def test_publishes_are_checked_on_request() -> None:
    with CheckedServer() as node:
        check_publishes(node, validate="true")
        Space(node).publish("a", "{", type="json")
    with CheckedServer(settings={"core.config.plugin.fileformatcheck.enabled": "true"}) as node:
        check_publishes(node)
        Space(node).publish("cipher-aes-a", "0af3", type="json", encryptedDataKey="k")
        assert Space(node).load(zipped({"G/b.json": "{"}))[0] == 400
