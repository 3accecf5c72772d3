"""Databases as an Apollo leaves them."""

import json
from collections.abc import Mapping
from pathlib import Path

from system.database.servers import Database, mariadb

COMMON = """Id int unsigned AUTO_INCREMENT PRIMARY KEY, IsDeleted bit(1) DEFAULT 0,
  DataChange_CreatedBy varchar(64) DEFAULT 'ann', DataChange_LastModifiedBy varchar(64),
  DataChange_CreatedTime timestamp DEFAULT '2024-01-01 00:00:00',
  DataChange_LastTime timestamp NULL"""
PLACE = "AppId varchar(64), ClusterName varchar(32), NamespaceName varchar(32)"
CONFIG_DB, PORTAL_DB = (
    (Path(__file__).parent / "apollo.sql").read_text().split("\n", 2)[2]
    .replace("COMMON", COMMON).replace("PLACE", PLACE).split("-- PORTAL"))
BRANCH = "20240101000000-00000000000000b1"
ENDED = "20230101000000-00000000000000b0"
WORDS = "商店 😀 \"it's\"\nnext \\ line"
SERVED = {"zebra": WORDS, "10": "ten", "apple": "2", "gone": "x"}
GRAY = {"zebra": WORDS, "10": "ten", "apple": "gray"}
MANY = 2500


def place(app: str = "shop", cluster: str = "default", name: str = "application") -> dict[str, str]:
    return {"AppId": app, "ClusterName": cluster, "NamespaceName": name}


def row(table: str, at: Mapping[str, str] | None = None, **columns: object) -> str:
    """Lists and dictionaries go in as JSON."""
    def literal(value: object) -> str:
        if isinstance(value, int):
            return str(int(value))
        text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
        return f"X'{text.encode().hex()}'"
    cells = {**(at or {}), **columns}
    return (f"INSERT INTO `{table}` SET "
            + ", ".join(f"`{name}` = {literal(value)}" for name, value in cells.items()) + ";\n")


def release(number: int, values: object, at: Mapping[str, str], **more: object) -> str:
    return row("Release", at, Id=number, ReleaseKey=f"key-{number}", Name=f"title {number}",
               Configurations=values, **more)


def history(branch: str, operation: int, now: int, before: int, context: object = "") -> str:
    return row("ReleaseHistory", place(), BranchName=branch, Operation=operation, ReleaseId=now,
               PreviousReleaseId=before, OperationContext=context)


def app(name: str) -> str:
    return (row("App", AppId=name, Name=f"{name} 😀", OrgId="T", OrgName="部门", OwnerName="ann")
            + row("AppNamespace", AppId=name, Name="application")
            + row("Cluster", AppId=name, Name="default"))


def shop() -> str:
    """Its namespace `application` has something of everything."""
    main, gray = place(), place(cluster=BRANCH)
    rules = [{"clientAppId": "shop", "clientIpList": ["10.0.0.1"], "clientLabelList": ["blue"]}]
    was = {"key": "apple", "value": "1", "lineNum": 5,
           "dataChangeLastModifiedTime": "2023-12-31 08:00:00"}
    now = {**was, "value": "2", "dataChangeLastModifiedTime": "2024-01-01 07:59:59"}
    return "".join([
        app("shop"), row("Cluster", AppId="shop", Name=BRANCH, ParentClusterId=1),
        row("Cluster", AppId="shop", Name=ENDED, ParentClusterId=1, IsDeleted=1),
        row("Namespace", main, Id=1), row("Namespace", gray, Id=2),
        row("NamespaceLock", NamespaceId=1, DataChange_CreatedBy="bob"),
        row("Item", NamespaceId=1, Key="apple", Value="2", LineNum=5, Type=1, Comment="count"),
        row("Item", NamespaceId=1, Key="zebra", Value=WORDS, LineNum=2),
        row("Item", NamespaceId=1, Key="", Value="", LineNum=1, Comment="# 说明"),
        row("Item", NamespaceId=1, Key="", Value="", LineNum=3),
        row("Item", NamespaceId=1, Key="10", Value="twice", LineNum=4),
        row("Item", NamespaceId=1, Key="10", Value="ten", LineNum=4),
        row("Item", NamespaceId=1, Key="gone", Value="x", LineNum=6),
        row("Item", NamespaceId=1, Key="deleted", Value="x", LineNum=7, IsDeleted=1),
        row("Item", NamespaceId=2, Key="apple", Value="gray", LineNum=1),
        row("Commit", main, ChangeSets={"updateItems": [{"oldItem": was, "newItem": now}]}),
        row("Commit", main, ChangeSets="{cut off"),
        release(101, {"apple": "1"}, main), history("default", 0, 101, 0),
        release(102, {"apple": "old"}, place(cluster=ENDED)), history(ENDED, 2, 102, 0),
        release(103, SERVED, main), history("default", 0, 103, 101),
        release(104, {"apple": "bad"}, main, IsAbandoned=1), history("default", 0, 104, 103),
        history("default", 1, 103, 104), release(105, GRAY, gray),
        history(BRANCH, 2, 105, 0, {"baseReleaseId": 103, "branchReleaseKeys": ["apple"]}),
        release(106, {"apple": "deleted"}, main, IsDeleted=1),
        row("GrayReleaseRule", main, BranchName=BRANCH, Rules=[], IsDeleted=1),
        row("GrayReleaseRule", main, BranchName=BRANCH, Rules=rules, ReleaseId=105)])


def base() -> str:
    """It has an access key, and a public namespace that the shop uses."""
    return "".join([
        app("base"), row("AppNamespace", AppId="base", Name="T.common", IsPublic=1),
        row("Namespace", place("base", name="T.common"), Id=3),
        row("Namespace", place("SHOP", name="t.common"), Id=4),
        release(201, {"a": "public", "b": "public"}, place("base", name="T.common")),
        release(202, {"b": "own"}, place(name="T.common")),
        row("AccessKey", AppId="base", Secret="s3cret", IsEnabled=1),
        row("AccessKey", AppId="shop", Secret="watches", IsEnabled=1, Mode=1),
        row("AccessKey", AppId="shop", Secret="off", IsEnabled=0),
        row("App", AppId="closed", IsDeleted=1), row("Namespace", place("closed"), Id=5),
        row("ServerConfig", Key="item.key.length.limit", Value="9"),
        row("ServerConfig", Key="item.key.length.limit", Value="7", Cluster="east"),
        row("ServerConfig", Key="namespace.lock.switch", Value="true"),
        row("ServerConfig", Key="eureka.service.url", Value="unused")])


def busy() -> str:
    """More releases, and more bytes of them, than one command takes."""
    return app("busy") + row("Namespace", place("busy"), Id=6) + f"""
        INSERT INTO `Release` (Id, AppId, ClusterName, NamespaceName, ReleaseKey, Configurations)
        SELECT 1000 + seq, 'busy', 'default', 'application', CONCAT('busy-', seq),
               JSON_OBJECT('n', CONCAT(seq), 'fill', REPEAT('x', 3000)) FROM seq_1_to_{MANY};"""


def portal() -> str:
    roles = ["Master+shop", "ReleaseNamespace+base+T.common+DEV", "Master+elsewhere"]
    return "".join([
        *(row("Role", RoleName=name) for name in roles),
        row("Consumer", AppId="robot"), row("ConsumerToken", ConsumerId=1, Token="robots-token"),
        row("Consumer", AppId="late"),
        row("ConsumerToken", ConsumerId=2, Token="late-token", Expires="2020-01-01"),
        row("ConsumerRole", ConsumerId=1, RoleId=1), row("ConsumerRole", ConsumerId=1, RoleId=3),
        row("ConsumerRole", ConsumerId=1, RoleId=2, IsDeleted=1),
        row("UserRole", UserId="ann", RoleId=1), row("UserRole", UserId="nobody", RoleId=1),
        row("ServerConfig", Key="organizations", Value=[{"orgId": "T", "orgName": "部门"}])])


def database(script: str) -> tuple[Database, str]:
    """And its URL, which names no time zone. The times of its rows are UTC."""
    made = Database(mariadb(), "SET time_zone = '+00:00';" + script)
    return made, made.url.split("?")[0]
