"""musterctl migrate from the databases of an Apollo."""

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from apis.apollo.shared import ADMIN_TOKEN, SETTINGS, Portal, path_of
from apis.changes.support import Policy
from clients.support.accounts import ask
from harness.support.api_nodes import Node, nodes
from harness.support.assertions import same
from harness.support.nacos_payload import field, varint
from system.database import apollo_rows as rows
from system.database.apollo_rows import BRANCH, CONFIG_DB, GRAY, SERVED, database, place, release
from system.database.nodes import USER_PASSWORD, Migration, log_in
from system.database.servers import mariadb

SHOP = path_of("shop")
EVERYTHING = {"app": 2, "definition": 3, "cluster": 2, "access-keys": 2, "setting": 2,
              "namespace": 3}
LEFT_OUT = ["left out namespace closed/default/application: its cluster does not exist",
            "left out setting eureka.service.url: Muster does not use it",
            "left out setting item.key.length.limit: it is for the cluster east"]


@contextlib.contextmanager
def apollo_api(**more: str) -> Iterator[Portal]:
    with nodes(1, {**SETTINGS, **more}, name="database") as [node]:
        yield Portal(node)


def migrate(node: Node, url: str, *flags: str, env: str = "dev", code: int = 0,
            login: str = "") -> Migration:
    who = [] if login or "--token-file" in flags else ["--token", ADMIN_TOKEN]
    return Migration(node.server, url, "--env", env, "--apollo-port", str(node.http_port), *who,
                     *flags, code=code, token=login)


def read(node: Node, query: str = "", what: str = "shop/default/application",
         root: str = "") -> Any:
    """The values in their order, or the status if it is not 200."""
    answer = node.ask("GET", f"{root}/configs/{what}?{query}")
    return list(answer.json["configurations"].items()) if answer.status == 200 else answer.status


def changes(run: Migration) -> list[str]:
    return [line for line in run.differences if not line.startswith("left out")]


def check_clients(node: Node) -> None:
    same(read(node), list(SERVED.items()))
    same(read(node, "releaseKey=key-103"), 304)
    for who in ("ip=10.0.0.1", "label=blue"):
        same(read(node, who), list(GRAY.items()))
        same(read(node, f"{who}&releaseKey=key-105"), 304)
    same(read(node, what="shop/default/T.common"), [("a", "public"), ("b", "own")])
    same(read(node, "releaseKey=key-202%2Bkey-201", "shop/default/T.common"), 304)
    same(read(node, what="base/default/T.common"), 401)
    same(read(node, root="/envs/PRO"), 404)


def check_records(api: Portal) -> None:
    app = api.do("GET", "/apps/shop")
    same((app["name"], app["dataChangeCreatedTime"]), ("shop 😀", "2024-01-01T00:00:00.000+0000"))
    same([(item["key"], item["value"], item.get("comment", ""), item["type"])
          for item in api.do("GET", SHOP)["items"]],
         [("", "", "# 说明", 0), ("zebra", rows.WORDS, "", 0), ("", "", "", 0),
          ("10", "ten", "", 0), ("apple", "2", "count", 1), ("gone", "x", "", 0)])
    same(api.do("GET", f"{SHOP}/lock")["lockedBy"], "bob")
    same([(key["secret"], key["mode"], key["enabled"])
          for key in api.do("GET", "/apps/shop/envs/DEV/accesskeys")],
         [("watches", 1, True), ("off", 0, False)])
    by_app = "/apps/shop/envs/DEV/clusters/default/namespaces/application"
    [commit] = api.do("GET", f"{by_app}/commits")
    [pair] = json.loads(commit["changeSets"])["updateItems"]
    same((pair["oldItem"]["value"], pair["newItem"]["value"]), ("1", "2"))
    assert "2023-12-31 00:00:00" in str(pair["oldItem"]).replace("31T", "31 "), pair
    lines = api.do("GET", f"{by_app}/releases/histories")
    same([(line["branchName"], line["operation"], line["releaseTitle"], line["isReleaseAbandoned"])
          for line in lines],
         [(BRANCH, 2, "title 105", False), ("default", 1, "title 103", False),
          ("default", 0, "title 104", True), ("default", 0, "title 103", False),
          (rows.ENDED, 2, "no release information", False), ("default", 0, "title 101", False)])
    same(lines[0]["operationContext"]["baseReleaseId"], lines[1]["releaseId"])
    same(lines[1]["previousReleaseId"], lines[2]["releaseId"])


def test_policy_refuses_one_namespace() -> None:
    _, url = database(CONFIG_DB + rows.shop() + rows.base())
    with apollo_api() as api:
        policy = Policy(api.node.server, "DEV/shop", "apollo")
        policy.set({"application": {"required": ["owner"]}})
        first = migrate(api.node, url, code=1)
        same(first.count("refused"), {"namespace": 1})
        assert any("rejects default/application" in line for line in first.differences)
        same(read(api.node), 404)
        same(read(api.node, what="shop/default/T.common"), [("a", "public"), ("b", "own")])
        policy.remove()
        migrate(api.node, url)
        check_clients(api.node)


def test_all_apollo_data_is_imported() -> None:
    _, url = database(CONFIG_DB + rows.shop() + rows.base())
    with mariadb().with_global("time_zone", "'+08:00'"), apollo_api() as api:
        same(migrate(api.node, url, "--dry-run").count("added"), EVERYTHING)
        same(api.do("GET", "/apps"), [])
        first = migrate(api.node, url)
        same(first.count("added"), EVERYTHING)
        same([line.split(": ", 1)[1] for line in first.differences if "left out of" in line],
             ["a commit: ChangeSets of the row with Id 2 is not a JSON object",
              "releases of branches that have ended, which Muster does not keep: 1",
              "the earlier of two items 10"])
        check_clients(api.node)
        check_records(api)
        latest = api.do("GET", f"{SHOP}/releases/latest")
        second = migrate(api.node, url)
        same((second.count("same"), second.differences), (EVERYTHING, LEFT_OUT))
        same(api.do("GET", f"{SHOP}/releases/latest"), latest)
        api.do("DELETE", "/server/envs/DEV/config-db/config?key=namespace.lock.switch"
               "&cluster=default")
        api.refused(400, "key too long", "POST", f"{SHOP}/items",
                    {"key": "ten-letters", "value": "x", "dataChangeCreatedBy": "apollo"})
        # The branch goes on setting one key and taking away another.
        api.release(SHOP, {"new": "here"})
        same(read(api.node), [*SERVED.items(), ("new", "here")])
        same(read(api.node, "label=blue"), [*GRAY.items(), ("new", "here")])
        for left in (list(SERVED.items()), [("apple", "1")]):
            number = api.do("GET", f"{SHOP}/releases/latest")["id"]
            api.do("PUT", f"/envs/DEV/releases/{number}/rollback?operator=apollo")
            same(read(api.node), left)
        other = migrate(api.node, url, "--time-zone", "+09:00", env="PRO")
        same(other.count("same"), {"app": 2, "definition": 3})
        same(read(api.node, "releaseKey=key-103", root="/envs/PRO"), 304)
        same(api.do("GET", path_of("shop", env="PRO"))["dataChangeCreatedTime"],
             "2023-12-31T23:00:00.000+0000")


def test_repeated_migration_merges_changes_from_both_sides() -> None:
    source, url = database(CONFIG_DB + rows.shop() + rows.base() + rows.busy())
    busy, common = "busy/default/application", path_of("shop", "T.common")
    with apollo_api() as api:
        migrate(api.node, url)
        same(read(api.node, f"releaseKey=busy-{rows.MANY}", busy), 304)
        [oldest] = api.do("GET", f"{path_of('busy')}/releases/active?page={rows.MANY - 1}&size=1")
        same(oldest["configurations"]["n"], "1")
        api.do("PUT", f"{SHOP}/branches/{BRANCH}/rules?operator=apollo", {"ruleItems": []})
        api.do("DELETE", "/apps/shop/envs/DEV/clusters/default/namespaces/T.common?operator=apollo")
        source.sql(release(9001, {"n": "last"}, place("busy")) + release(9002, {"a": "b"}, place())
                   + "UPDATE AccessKey SET IsDeleted = 1 WHERE AppId = 'base';"
                   "UPDATE App SET Name = 'renamed' WHERE AppId = 'shop';"
                   "UPDATE ServerConfig SET IsDeleted = 1 WHERE Id = 1")
        same(changes(migrate(api.node, url)),
             ["extra setting item.key.length.limit: is no longer in Apollo",
              "kept namespace SHOP/default/t.common: was deleted in Muster",
              "kept namespace shop/default/application: was changed on both sides",
              "updated access-keys base", "updated app shop", f"updated namespace {busy}"])
        same((read(api.node, what=busy), read(api.node)), ([("n", "last")], list(SERVED.items())))
        same(len(read(api.node, what="base/default/T.common")), 2)
        api.refused(404, "not found", "GET", f"/envs/DEV/releases/{oldest['id']}")
        same(migrate(api.node, url, "--overwrite").count("kept"), {})
        same((read(api.node), api.do("GET", common)["namespaceName"]), ([("a", "b")], "T.common"))
        source.sql(release(9003, "{cut off", place("busy")) + rows.app("a b"))
        same(changes(migrate(api.node, url, code=1))[1:],
             ["refused app a b: a name must have 1 to 128 digits, letters or - _ .",
              (f"refused namespace {busy}: Configurations of the row with Id 9003 is not a JSON "
               "object")])
        same(read(api.node, what=busy), [("n", "last")])


def test_apollo_1_with_its_portal() -> None:
    _, url = database(CONFIG_DB + rows.shop() + rows.base() + """
        DELETE FROM ServerConfig;
        DROP TABLE AccessKey; ALTER TABLE Item DROP Type; ALTER TABLE Cluster DROP Comment;
        UPDATE ReleaseHistory SET OperationContext = '{}'""")
    _, portal = database(rows.PORTAL_DB + rows.portal()
                         + "ALTER TABLE ConsumerToken DROP RateLimit")
    with apollo_api(**{"core.auth.enabled": "true"}) as api:
        server = api.node.server
        ask(server, "POST", "/v3/auth/user/admin", password=USER_PASSWORD)
        admin = log_in(server, "nacos")
        ask(server, "POST", "/v1/auth/users", admin, username="ann", password=USER_PASSWORD)
        for words, run in [
                ("403", migrate(api.node, url, login=log_in(server, "ann"), code=1)),
                ("super administrator", migrate(api.node, url, login="wrong", code=1)),
                ("one line", migrate(api.node, url, "--token-file", __file__, code=1)),
                ("invalid env", migrate(api.node, url, env="UAT", code=1)),
                ("not an ApolloConfigDB", migrate(api.node, portal, code=1)),
                ("not an ApolloPortalDB", migrate(api.node, url, "--portal", url, code=1))]:
            assert words in run.errors, run.errors
        same(api.do("GET", "/apps"), [])
        said = migrate(api.node, url, "--portal", portal, login=admin).differences
        same([line for line in said if " role " in line or "robot" in line],
             ["added consumer robot: without the roles whose target does not exist: "
              "Master+elsewhere",
              "added role Master+shop of ann",
              "left out role Master+shop of nobody: Muster has no such user"])
        same(changes(migrate(api.node, url, "--portal", portal)), [])
        same(api.do("GET", "/organizations"), [{"orgId": "T", "orgName": "部门"}])
        same(Portal(api.node, "late-token").ask("GET", "/apps").status, 401)
        robot = Portal(api.node, "robots-token")
        robot.refused(403, "denied", "POST", "/envs/DEV/migration/comparison")
        robot.refused(403, "denied", "POST", f"{path_of('base', 'T.common')}/releases",
                      {"releaseTitle": "no", "releasedBy": "ann"})
        robot.release(SHOP, {"10": "eleven"})
        ann = Portal(api.node, "Bearer " + log_in(server, "ann"))
        same([ann.ask("GET", f"/apps/{app}/envs/DEV/accesskeys").status
              for app in ("shop", "base")], [200, 403])
        same(dict(read(api.node, "label=blue")), {**GRAY, "10": "eleven"})


def message(*fields: tuple[int, int | str | bytes]) -> bytes:
    """Protocol buffers: numbers as varints, all else with its length."""
    out = b""
    for tag, value in fields:
        if isinstance(value, int):
            out += varint(tag << 3) + varint(value)
        else:
            out += field(tag, value.encode() if isinstance(value, str) else value)
    return out


def test_apollo_chunks_are_applied_atomically() -> None:
    """As a musterctl that breaks off, or is wrong. Numbers: apollo_migration.proto."""
    _, url = database(CONFIG_DB + rows.shop())
    path = "/envs/DEV/migration"
    with apollo_api() as api:
        migrate(api.node, url)
        main = message((2, message((2, "shop"), (3, "default"), (4, "application"))))
        head = message((1, main), (4, 2)) + b"\x19" + b"\x07" * 8
        begun = api.ask("POST", path, message((3, message((6, head))))).body
        # Both are below 128, and the last two fields.
        ticket, first = begun[-3], begun[-1]

        def piece(number: int, *fields: tuple[int, int | bytes], of: int = ticket) -> bytes:
            return message((4, message((1, of), (2, number), *fields)))

        def one_release(number: int, key: str) -> tuple[int, bytes]:
            values = message((1, "from"), (2, key))
            return 3, message((3, message((1, number), (2, key), (7, values))))

        same(api.ask("POST", path, piece(0, one_release(first, "one"))).status, 200)
        for words, body in [
                ("not a migration", b"\xff"), ("is expected", b""), ("out of order", piece(2)),
                ("another migration", piece(1, of=ticket + 1)), ("no branch", piece(1, (4, b""))),
                ("not reserved", piece(1, one_release(first, "two"))),
                ("not reserved", piece(1, one_release(first + 2, "two"))),
                ("same key", piece(1, one_release(first + 1, "one"))),
                ("has a +", piece(1, one_release(first + 1, "a+b"))),
                ("not a JSON", piece(1, (5, message((2, "default"), (6, "[]"))))),
                ("another namespace", piece(1, (5, message((2, "default"), (3, 1), (6, "{}"))))),
                ("missing", piece(1, (6, 1)))]:
            api.refused(400, words, "POST", path, body)
        api.refused(400, "not a migration", "POST", f"{path}/comparison", b"\xff")
        same(read(api.node, "releaseKey=key-103"), 304)
        same(len(api.do("GET", f"{SHOP}/releases/active")), 2)
        api.release(SHOP, {"apple": "meanwhile"})
        last = api.ask("POST", path, piece(1, one_release(first + 1, "two"), (6, 1)))
        assert "changed on both sides" in last.text, last
        same(dict(read(api.node))["apple"], "meanwhile")
        migrate(api.node, url)
        api.refused(404, "not found", "GET", f"/envs/DEV/releases/{first}")
