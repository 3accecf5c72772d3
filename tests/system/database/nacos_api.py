"""A stand-in for a Nacos that has either the v1 or the v3 API; only what a migration reads."""

import contextlib
import hashlib
import json
import urllib.parse
from collections.abc import Callable, Iterator, Sequence

from harness.support.mock_http import MockHandler, MockServer
from system.database.nodes import CONTENT, HASH
from system.database.servers import PASSWORD

TIME_MS = 1704067200123
NAMES = {"public": ["app"], "dev": [f"c{number}" for number in range(105)]}
ACCOUNTS = {"user": {"username": "nacos", "password": HASH},
            "role": {"username": "nacos", "role": "ROLE_ADMIN"},
            "permission": {"role": "readers", "resource": ":*:*", "action": "r"}}
Query = dict[str, str]


def page(items: Sequence[object], query: Query) -> object:
    number, size = int(query["pageNo"]), int(query["pageSize"])
    return {"totalCount": len(items), "pageNumber": number,
            "pagesAvailable": -(-len(items) // size),
            "pageItems": items[(number - 1) * size:number * size]}


def spaces(public: str) -> object:
    return [{"namespace": name, "namespaceShowName": name or "public", "namespaceDesc": None}
            for name in (public, "dev")]


def config(key: Query) -> object:
    return {**key, "id": "7", "content": CONTENT, "type": "yaml", "configTags": "web,shop",
            "desc": None, "createTime": TIME_MS, "modifyTime": TIME_MS}


def history(key: Query, query: Query, **time: object) -> object:
    rows = {nid: {**key, **time, "id": nid, "opType": op.ljust(10), "content": None}
            for nid, op in (("10", "U"), ("9", "I")) if key["dataId"] == "app"}
    if "nid" in query:
        return {**rows[query["nid"]], "content": "first"}
    return page(list(rows.values()), query)


def v1(path: str, query: Query) -> object:
    if path == "/console/namespaces":
        return {"code": 200, "message": None, "data": spaces("")}
    if path.startswith("/auth/"):
        return page([ACCOUNTS[path.removeprefix("/auth/")[:-1]]], query)
    key = {name: query[name] for name in ("tenant", "group", "dataId")}
    if path == "/cs/history":
        return history(key, query, lastModifiedTime="2024-01-01T08:00:00.123+08:00")
    if "search" in query:
        return page([{**key, "group": "G", "dataId": name}
                     for name in NAMES[key["tenant"] or "public"]], query)
    if "beta" in query:
        beta = {**key, "content": "beta", "betaIps": "127.9.9.9"}
        return {"code": 200, "data": beta if key["dataId"] == "app" else None}
    return {("/cs/configs", "all"): config(key)}[path, query["show"]]


def v3(path: str, query: Query) -> object:
    if path == "/admin/core/namespace/list":
        return spaces("public")
    if path.startswith("/auth/"):
        return page([ACCOUNTS[path.removeprefix("/auth/").removesuffix("/list")]], query)
    key = {name: query[name] for name in ("namespaceId", "groupName", "dataId")}
    if path.startswith("/admin/cs/history"):
        return history(key, query, modifyTime=TIME_MS)
    if path == "/admin/cs/config/list":
        return page([{**key, "groupName": "G", "dataId": name}
                     for name in NAMES[key["namespaceId"]]], query)
    if path == "/admin/cs/config/beta" and key["dataId"] == "app":
        rule = {"type": "beta", "version": "1.0.0", "expr": "127.9.9.9", "priority": 2**31 - 1}
        return {**key, "content": "beta", "grayName": "beta", "grayRule": json.dumps(rule)}
    return {"/admin/cs/config": config(key)}[path]


PLAINTEXT, CIPHERTEXT = "password=decrypted", "8f1c0a77"
# What the administration API and the client API return of each encrypted config.
ENCRYPTED = {"cipher-aes-no-plugin": (CIPHERTEXT, CIPHERTEXT),
             "cipher-aes-admin-decrypts": (PLAINTEXT, CIPHERTEXT),
             "cipher-aes-both-decrypt": (PLAINTEXT, PLAINTEXT)}


def encrypted(path: str, query: Query) -> object:
    """Either API version of a Nacos that has only the configs in ENCRYPTED."""
    if "namespace" in path:
        return [{"namespace": "public"}]
    if path.startswith("/auth/"):
        return page([], query)
    if "history" in path and "nid" not in query:
        return page([{"id": "1"}], query)
    if "search" in query and "history" not in path:
        return page([{"group": "G", "dataId": name} for name in ENCRYPTED], query)
    for_admins, for_clients = ENCRYPTED[query["dataId"]]
    if path == "/client/cs/config":
        return {"content": for_clients}
    if not query.keys() & {"show", "beta", "nid"}:
        return for_clients.encode()
    return {"group": "G", "dataId": query["dataId"], "id": "1", "opType": "I",
            "betaIps": "127.9.9.9", "content": for_admins, "encryptedDataKey": "a2V5",
            "md5": hashlib.md5(CIPHERTEXT.encode()).hexdigest(), "modifyTime": TIME_MS}


@contextlib.contextmanager
def nacos(version: str, api: Callable[[str, Query], object] | None = None) -> Iterator[str]:
    """Its URL."""
    class Handler(MockHandler):
        def decide(self) -> tuple[int, object]:
            form = self.read_body().decode()
            path, _, query = self.path.partition("?")
            given = dict(urllib.parse.parse_qsl(form or query, keep_blank_values=True))
            if not path.startswith(f"/nacos/{version}/"):
                raise KeyError(path)
            path = path.removeprefix(f"/nacos/{version}")
            if path.endswith("/login") and given["password"] == PASSWORD:
                return 200, {"accessToken": "token", "tokenTtl": 18000}
            if self.headers["Authorization"] != "Bearer token":
                return 403, {"message": "user not found!"}
            if version == "v1":
                return 200, (api or v1)(path, given)
            return 200, {"code": 0, "data": (api or v3)(path, given)}

        def do_GET(self) -> None:
            try:
                status, reply = self.decide()
            except KeyError:
                status, reply = 404, {"code": 20004, "message": "resource not found"}
            self.respond(status, reply if isinstance(reply, bytes) else json.dumps(reply).encode())

        do_POST = do_GET

    with MockServer(Handler) as server:
        yield f"http://{server.address}/nacos"
