"""Configs as operators manage them: on one node, in a cluster, and with accounts."""

import contextlib
import hashlib
import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Any

from clients.support.accounts import Admin, User, log_in
from harness.support.assertions import in_parallel, same, wait_equal
from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_pushes import PushedConnection
from harness.support.server import Server, wait_until
from harness.support.stopping import stop_cleanly

MAX_WAIT_S = 60
V1, DATUM = "/v1/cs/configs", "/v1/cs/datum"
CONFIG, HISTORY, CAPACITY = (f"/v3/admin/cs/{name}" for name in ("config", "history", "capacity"))
LIMITED = {"config.capacity.limit-check": "true", "config.retention.count": "20"}


@dataclass(frozen=True)
class Operator:
    """Asks one node about one config, unless a call names another."""

    node: Server
    space: str = ""
    group: str = "G"
    token: str = ""

    def call(self, verb: str, path: str, headers: dict[str, str] | None = None,
             **more: object) -> tuple[int, str]:
        old = path.startswith("/v1") or path == "/v2/cs/config/searchDetail"
        names = {"dataId": "a", "tenant" if old else "namespaceId": self.space,
                 "groupName" if path.startswith("/v3") else "group": self.group}
        shown = {"accessToken": self.token} if self.token else {}
        with contextlib.closing(Connection(self.node.address, MAX_WAIT_S)) as link:
            return link.call(verb, "/nacos" + path, shown | (headers or {}), **names | more)

    def data(self, verb: str, path: str, **more: Any) -> Any:
        status, text = self.call(verb, path, **more)
        assert status == 200, f"{verb} {path} {more!r:.200}: {status} {text}"
        answer = json.loads(text)
        return answer.get("data", answer) if isinstance(answer, dict) else answer

    def code(self, verb: str, path: str, **more: Any) -> int:
        return int(json.loads(self.call(verb, path, **more)[1])["code"])

    def put(self, content: str, **more: object) -> None:
        same(self.data("POST", CONFIG, content=content, **more), True)

    def read(self, labels: str = "", **more: object) -> str | int:
        status, text = self.call("GET", V1, {"Client-Labels": labels}, **more)
        return text if status == 200 else status

    def names(self, **more: object) -> list[str]:
        page = self.data("GET", CONFIG + "/list", **{"dataId": "", "groupName": ""} | more)
        return [row["dataId"] for row in page["pageItems"]]

    def changes(self, **more: object) -> list[str]:
        return [row["id"] for row in self.data("GET", HISTORY + "/list", **more)["pageItems"]]

    def caught_up(self, node: Server) -> Operator:
        """At another node, which has all that was acknowledged."""
        other = replace(self, node=node)
        other.data("POST", "/v3/admin/cs/ops/localCache")
        return other


@contextlib.contextmanager
def running(count: int, settings: dict[str, str]) -> Iterator[list[Server]]:
    nodes = [Server(name="config", ready_s=MAX_WAIT_S,
                    settings={"storage.partitions": "3", **settings}) for _ in range(count)]
    with Cluster(nodes, standalone=count == 1):
        if count > 1:
            # New kinds of commands wait until all members were heard of.
            wait_equal(lambda: {Operator(node, "unused").code("POST", CAPACITY, quota=1)
                                for node in nodes}, {0})
        yield nodes
        stop_cleanly(nodes)


def check_search(writer: Server, reader: Server) -> None:
    me = Operator(writer, "search")
    for number in range(12):
        me.put(f"word{number} end", dataId=f"app_{number}", groupName=f"G{number % 4}",
               type="yaml" if number == 3 else "text", configTags=f"all,t{number}",
               appName=f"shop{number % 6}")
    there = me.caught_up(reader)
    whole = there.names()
    same(sorted(whole), sorted(f"app_{number}" for number in range(12)))
    same([name for page in range(1, 5) for name in there.names(pageNo=page, pageSize=5)], whole)
    same(there.names(pageSize=2**31 - 1), whole)
    same(there.names(groupName="G1", pageNo=2, pageSize=2), ["app_9"])
    same([row["dataId"] for row in there.data("GET", HISTORY + "/configs")], whole)
    for name, value, numbers in (
            ("dataId", "*_1*", {1, 10, 11}), ("dataId", "app", ()), ("groupName", "*2", {2, 6, 10}),
            ("type", "json,yaml", {3}), ("configTags", "t2,*5", {2, 5}),
            ("appName", "shop1", {1, 7}), ("configDetail", "*d7 *", {7})):
        same(set(there.names(**{name: value})), {f"app_{number}" for number in numbers})
    same(there.names(configTags="*5", search="accurate"), [])
    same(there.code("GET", CONFIG + "/list", configDetail="x" * 3000), 20002)

    # What was searched before follows each kind of change.
    me.put("word7 too", dataId="app_0", groupName="G0", desc="kept")
    me.data("PUT", CONFIG + "/metadata", dataId="app_0", groupName="G0", configTags="t2")
    ids = [me.data("GET", CONFIG, dataId=f"app_{n}", groupName=f"G{n % 4}")["id"] for n in (2, 7)]
    same(me.code("DELETE", CONFIG + "/batch", ids=f"{ids[0]},x"), 20002)
    same(len(me.names()), 12)
    me.data("DELETE", CONFIG + "/batch", ids=",".join([*ids, *ids, "1"]))
    there = me.caught_up(reader)
    same(there.names(configDetail="*d7 *"), ["app_0"])
    same(set(there.names(configTags="t2,*5")), {"app_0", "app_5"})
    detail = there.data("GET", CONFIG, dataId="app_0", groupName="G0")
    same((detail["content"], detail["desc"], detail["appName"]), ("word7 too", "kept", "shop0"))
    same(me.code("PUT", CONFIG + "/metadata", desc="of nothing"), 20004)
    assert re.search(r'name="fuzzySearch"[^ ]* [1-9]', there.call("GET", "/actuator/prometheus")[1])


def check_authors(writer: Server, reader: Server) -> None:
    me = Operator(writer, "authors")
    me.put("one", srcUser="ann")
    me.put("blue", tag="blue", srcUser="bob")
    me.put("two", srcUser="cyd")
    me.put("navy", tag="blue", srcUser="dee")
    me.data("DELETE", CONFIG)
    me.put("again", srcUser="eve")
    there = me.caught_up(reader)
    nids, authors = there.changes(), ["eve", "cyd", "bob", "ann", "bob", "ann"]
    listed = there.data("GET", "/v2/cs/history/list")["pageItems"]
    for rows in (listed, [there.data("GET", HISTORY, nid=nid) for nid in nids]):
        same([json.loads(row["extInfo"]).get("src_user") for row in rows], authors)
    both = there.data("GET", "/v2/cs/history/detail", nid=nids[3])
    same([json.loads(both[side + "ExtInfo"])["src_user"] for side in ("original", "updated")],
         ["ann", "cyd"])


def check_history(writer: Server, reader: Server) -> None:
    me = Operator(writer, "history")
    me.put("one", type="yaml", desc="first")
    me.put("two", configTags="late")
    me.put("blue", tag="blue")
    me.put("three")
    first_id = me.data("GET", CONFIG)["id"]
    to_three, _, to_two, made = me.caught_up(reader).changes()
    for nid, *sides in ((made, "", "one"), (to_two, "one", "two"), (to_three, "two", "three")):
        both = me.data("GET", "/v2/cs/history/detail", nid=nid)
        same([both["originalContent"], both["updatedContent"]], sides)
    me.data("DELETE", CONFIG)
    me.data("POST", HISTORY + "/rollback", nid=to_three)
    same(me.read(), "two")
    same(me.data("GET", HISTORY + "/previous", id=first_id)["content"], "three")
    same(me.code("POST", HISTORY + "/rollback", nid=made, headers={"casMd5": "other"}), 20005)
    same(me.code("POST", HISTORY + "/rollback", nid=made, dataId="b"), 20004)
    me.data("POST", "/v3/console/cs/history/rollback", nid=made)
    detail = me.caught_up(reader).data("GET", CONFIG)
    same([detail[name] for name in ("content", "type", "desc", "configTags")],
         ["one", "yaml", "first", None])
    same(len(me.changes()), 7)

    for number in range(23):
        me.put(str(number), dataId="busy")
    there = me.caught_up(reader)
    wait_equal(lambda: len(there.changes(dataId="busy")), 20)
    oldest = there.changes(dataId="busy", pageNo=4, pageSize=5)[-1]
    same(there.data("GET", HISTORY, dataId="busy", nid=oldest)["content"], "2")
    same(len(there.changes()), 7)


class LabelledSdk(PushedConnection):
    """Of an application that says zone=a of itself."""

    def _payload(self, kind: str, body: dict[str, Any]) -> bytes:
        if kind == "ConnectionSetupRequest":
            body["labels"] |= {"app_zone": "a", "AppName": "shop", "app_AppName": "other"}
        return bytes(super()._payload(kind, body))


def check_grays(writer: Server, reader: Server) -> None:
    me, gray = Operator(writer, "grays"), CONFIG + "/gray"
    key = {"dataId": "a", "group": "G", "tenant": "grays"}
    md5 = hashlib.md5(b"formal").hexdigest()
    listen = {"configListenContexts": [key | {"md5": md5}]}
    me.put("formal")
    there = me.caught_up(reader)
    with (contextlib.closing(LabelledSdk(reader.host, reader.sdk_port, MAX_WAIT_S)) as sdk,
          ThreadPoolExecutor() as pool):
        same(sdk.call("ConfigBatchListenRequest", listen)[1]["changedConfigs"], [])
        held = pool.submit(there.call, "POST", V1 + "/listener",
                           {"Long-Pulling-Timeout": "50000", "Client-Labels": "x=y, zone=b"},
                           **{"Listening-Configs": f"a\2G\2{md5}\2grays\1"})
        sdk.pushes.clear()
        me.data("POST", gray, content="low", grayName="a-low", grayRuleExp="zone=a,b")
        same(held.result(), (200, "a%02G%02grays%01\n"))
        sdk.wait(MAX_WAIT_S)
        same(sdk.pushes[0][0], "ConfigChangeNotifyRequest")
        same(sdk.call("ConfigBatchListenRequest", listen)[1]["changedConfigs"], [key])
        same(sdk.call("ConfigQueryRequest", key)[1]["content"], "low")
        me.data("POST", gray, content="high", grayName="high", grayPriority=5,
                grayMatchRuleExp="zone=a && AppName=shop || user=vip")
        there = me.caught_up(reader)
        same(sdk.call("ConfigQueryRequest", key)[1]["content"], "high")
    same([there.read(labels) for labels in ("", "zone=c", "zone=a", "zone=a,user=vip")],
         ["formal", "formal", "low", "high"])
    same(there.read("zone=a", tag="none"), 404)
    for code, wrong in ((20011, {"grayRuleExp": "zone=a&&"}), (20011, {"grayRuleExp": "zone!=a"}),
                        (20012, {"grayType": "odd"}), (20013, {"grayName": "beta"})):
        same(me.code("POST", gray, content="x", **{"grayName": "n", "grayRuleExp": "a=b"} | wrong),
             code)
    me.data("POST", gray, content="blue", grayName="tag_blue", grayType="tag", grayRuleExp="blue")
    same(me.read(tag="blue"), "blue")
    same([row["grayName"] for row in me.data("GET", gray + "/list")], ["tag_blue", "high", "a-low"])
    rule = me.data("GET", gray, grayName="high")["grayRule"]
    me.data("DELETE", gray, grayName="high")
    same((me.read("user=vip"), me.code("DELETE", gray, grayName="high")), ("formal", 20004))
    me.data("POST", HISTORY + "/rollback", nid=me.changes()[0])
    same((me.read(), me.read("user=vip")), ("formal", "high"))
    same(me.data("GET", gray, grayName="high")["grayRule"], rule)


def check_parts(writer: Server, reader: Server) -> None:
    me = Operator(writer, "parts")
    me.data("POST", CAPACITY, maxAggrCount=2, maxAggrSize=5)
    for name, content in (("y", "old"), ("x", "first"), ("y", "last")):
        me.data("POST", DATUM, datumId=name, content=content)
    for name, content in (("z", "third"), ("x", "too long"), ("a/b", "odd")):
        same(me.call("POST", DATUM, datumId=name, content=content)[0], 400)
    there = me.caught_up(reader)
    same(there.read(), "first\r\nlast")
    same(there.data("GET", CONFIG)["md5"], hashlib.md5(b"first\r\nlast").hexdigest())
    same([row["datumId"] for row in there.data("GET", DATUM)], ["x", "y"])
    me.data("DELETE", DATUM, datumId="x")
    same(me.read(), "last")
    me.data("DELETE", DATUM, datumId="y")
    same(me.read(), 404)
    me.put("plain")
    me.data("DELETE", DATUM, datumId="y")
    same(me.read(), "plain")


def check_capacity(writer: Server, reader: Server) -> None:
    me = Operator(writer, "small")
    me.data("POST", CAPACITY, quota=5, maxSize=4)
    me.put("four")
    codes = in_parallel(lambda n: me.code("POST", CONFIG, content="x", groupName=n), range(16), 16)
    same(sorted(codes), [0] * 4 + [5033] * 12)
    me.put("next")
    same([me.code("POST", CONFIG, content="large", tag=tag) for tag in ("", "t")], [5034, 5034])
    same(me.call("POST", V1, dataId="b", content="x"), (500, "false"))
    there = me.caught_up(reader)
    wait_equal(lambda: [there.data("GET", CAPACITY)[name] for name in ("quota", "usage")], [5, 5])
    with contextlib.closing(PushedConnection(reader.host, reader.sdk_port, MAX_WAIT_S)) as sdk:
        new = {"dataId": "b", "group": "G", "tenant": "small", "content": "x"}
        same(sdk.call("ConfigPublishRequest", new)[1]["message"],
             "tenant capacity reach quota: at most 5")
        there.data("DELETE", CONFIG)
        same(sdk.call("ConfigPublishRequest", new)[1]["resultCode"], 200)
    public = Operator(writer)
    public.data("POST", CAPACITY, quota=1)
    public.put("x")
    same(public.code("POST", CONFIG, dataId="b", content="x"), 5032)
    public.put("x", groupName="other")
    public.data("POST", CAPACITY, groupName="", quota=2)
    same(public.code("POST", CONFIG, groupName="third", content="x"), 5031)


def check_exact_quota(nodes: list[Server]) -> None:
    """The groups spread the namespace over the partitions."""
    operators = [Operator(node, "exact") for node in nodes]
    operators[0].data("POST", CAPACITY, quota=7)
    wait_equal(lambda: {me.data("GET", CAPACITY)["quota"] for me in operators}, {7})

    def publish(number: int) -> int:
        me, codes = operators[number % len(operators)], []

        def is_decided() -> bool:
            codes.append(me.code("POST", CONFIG, content="x", groupName=f"G{number}"))
            return codes[-1] in (0, 5033)
        wait_until(is_decided, MAX_WAIT_S, lambda: f"a decision, but {codes}", 0.1)
        return codes[-1]

    same(sorted(in_parallel(publish, range(24), threads=24)), [0] * 7 + [5033] * 17)
    there = operators[0].caught_up(nodes[1])
    same(there.data("GET", CAPACITY)["usage"], 7)
    for number in range(24):
        there.data("DELETE", CONFIG, groupName=f"G{number}")
    # The rejected writers hold no slot, and a burst that fits is accepted whole.
    same(in_parallel(publish, range(30, 37), threads=7), [0] * 7)
    same(publish(37), 5033)


def check_all(writer: Server, reader: Server) -> None:
    for check in (check_search, check_authors, check_history, check_grays, check_parts,
                  check_capacity):
        check(writer, reader)


def test_config_operations_on_one_node_survive_a_crash() -> None:
    with running(1, LIMITED) as (node,):
        check_all(node, node)
        before = Operator(node, "search").names()
        node.kill9()
        node.start()
        same(Operator(node, "search").names(), before)
        same(Operator(node, "small").data("GET", CAPACITY)["quota"], 5)


def test_config_operations_on_three_nodes() -> None:
    with running(3, LIMITED) as nodes:
        check_exact_quota(nodes)
        check_all(nodes[0], nodes[2])


def test_large_contents_are_read_in_portions() -> None:
    with running(1, {}) as (node,):
        me, large = Operator(node), "x" * (1 << 20)
        for number in range(6):
            me.put(f"{large}{number % 2}", dataId=number)
            me.put(large)
        same(me.names(configDetail="*1"), ["1", "3", "5"])
        page = me.data("GET", V1, search="blur", dataId="", pageNo=1, pageSize=9)
        same([row["content"].startswith(large) for row in page["pageItems"]], [True] * 7)
        before = me.changes()
        me.put("small")
        same((len(before), me.changes()[1:]), (6, before))


def test_users_reach_only_authorized_configs() -> None:
    with running(1, {"core.auth.enabled": "true"}) as (node,):
        admin = Admin(node).create()
        user = admin.add(User("ann"), ("dev:G:config/a*", "rw"), ("seen:*:*", "r"))
        boss = Operator(node, "dev", token=admin.token())
        ann = replace(boss, token=str(log_in(node, user)["accessToken"]))
        ann.put("hers")
        boss.put("secret", dataId="b")
        hers, secret = (boss.data("GET", CONFIG, dataId=name) for name in "ab")
        same((hers["createUser"], ann.names(dataId="a*", groupName="G")), ("ann", ["a"]))
        page = {"pageNo": 1, "pageSize": 9, "search": "blur", "config_detail": "*"}
        both = {"ids": f"{hers['id']},{secret['id']}", "delType": "ids"}
        seen = {"namespaceId": "seen"}
        refused: list[tuple[str, str, dict[str, Any]]] = [
            ("GET", CONFIG + "/list", {"dataId": "*"}), ("GET", V1, {"dataId": "", **page}),
            ("GET", "/v2/cs/config/searchDetail", {"dataId": "", **seen, **page}),
            ("GET", CONFIG, {"dataId": "b", "tenant": "seen"}), ("GET", HISTORY + "/configs", {}),
            ("GET", HISTORY, {"nid": boss.changes(dataId="b")[0]}), ("GET", DATUM, {"dataId": "b"}),
            ("DELETE", V1, both), ("DELETE", CONFIG + "/batch", both),
            ("POST", HISTORY + "/rollback", seen), ("POST", CONFIG + "/gray", seen),
            ("PUT", CONFIG + "/metadata", seen), ("POST", DATUM, {"tenant": "seen"}),
            ("POST", CAPACITY, {"quota": 9}), ("POST", "/v1/cs/capacity", {"quota": 9}),
            ("PUT", "/v1/cs/ops/log", {})]
        for verb, path, more in refused:
            for who in (ann, replace(ann, token="")):
                same((path, who.call(verb, path, **more)[0]), (path, 403))
        same(boss.names(), ["a", "b"])
        ann.data("DELETE", "/v3/console/cs/config/batchDelete", ids=hers["id"])
        same(boss.names(), ["b"])
