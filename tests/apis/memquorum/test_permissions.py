"""Every route and method, for every kind of caller, with accounts on."""

import functools
import re
import subprocess
from collections.abc import Callable
from typing import Any

from apis.memquorum.clients import MEMORY, ON, RUNNING, SERVICE_OF, key_path, nacos, ok, rpc
from clients.support.accounts import Admin, User
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.grpc_stubs import code_of
from harness.support.http_client import log_in

PASSWORD = "a long pass word 1"
# What Nacos' API grants each of them.
GRANTS = {
    "reader": [("memquorum:users:ann", "r"), ("memquorum:topics:*", "r")],
    "writer": [("memquorum:users:ann", "w"), ("memquorum:topics:*", "w")],
    "neighbour": [("memquorum:users:bob", "rw"), ("memquorum:topics:other", "rw"),
                  ("public:*:*", "rw")],
    "everywhere": [("*", "rw")],
}
ADMIN = {"admin"}
READERS = {"reader", "everywhere", *ADMIN}
WRITERS = {"writer", "everywhere", *ADMIN}
KNOWN = {*GRANTS, *ADMIN}
ALL = {"nobody", "forger", *KNOWN}
OF_ANN = {"userId": "ann", "key": "k", "value": "v"}

# Who may, and the status that they get. Two orders are such that nothing is done.
ROUTES: list[tuple[str, str, Any, set[str], int]] = [
    ("POST", key_path("ann", "k"), {**OF_ANN, "userId": "bob"}, WRITERS, 200),
    ("GET", key_path("ann", "k"), None, READERS, 200),
    ("DELETE", key_path("ann", "k"), None, WRITERS, 200),
    ("GET", f"{MEMORY}/users/ann/keys?userId=bob", None, READERS, 200),
    ("POST", f"{MEMORY}/set?userId=bob", OF_ANN, WRITERS, 200),
    ("POST", f"{MEMORY}/get", b'{"userId":"bob","userId":"ann","key":"k"}', READERS, 200),
    ("POST", f"{MEMORY}/delete", OF_ANN, WRITERS, 200),
    ("POST", f"{MEMORY}/list", OF_ANN, READERS, 200),
    ("GET", f"{MEMORY}/health", None, ALL, 200),
    ("GET", f"{MEMORY}/shards", None, KNOWN, 200),
    ("GET", f"{MEMORY}/cluster/status", None, KNOWN, 200),
    ("POST", "/api/v1/admin/shutdown", b"[", ADMIN, 400),
    ("POST", "/api/v1/admin/transfer-leadership", None, ADMIN, 409),
    ("GET", "/api/v1/admin/topics", None, ADMIN, 200),
    ("DELETE", "/api/v1/admin/topics/absent", None, ADMIN, 200),
    ("DELETE", "/api/v1/admin/kafka/offsets/absent", None, ADMIN, 200),
    ("GET", "/actuator/health", None, ALL, 200),
    ("GET", "/actuator/health/liveness", None, ALL, 200),
    ("GET", "/actuator/health/readiness", None, ALL, 200),
    ("GET", "/actuator/prometheus", None, {"everywhere", *ADMIN}, 200),
    ("GET", "/actuator/loggers/ROOT", None, ADMIN, 200),
    ("POST", "/actuator/loggers/ROOT", {"configuredLevel": "INFO"}, ADMIN, 204),
]
METHODS: dict[str, tuple[dict[str, Any], set[str]]] = {
    "Set": (OF_ANN, WRITERS),
    "Get": ({"userId": "ann", "key": "k"}, READERS),
    "Delete": ({"userId": "ann", "key": "k"}, WRITERS),
    "List": ({"userId": "ann"}, READERS),
    "Produce": ({"topic": "t", "entry": {"key": "k"}}, WRITERS),
    "Read": ({"topic": "t"}, READERS),
    "Sync": ({"entry": {"key": "k"}}, WRITERS),
    "Subscribe": ({"topic": "t"}, READERS),
    "RequestVote": ({}, KNOWN),
    "AppendEntries": ({}, KNOWN),
    "HealthCheck": ({}, ALL),
    "GetClusterStatus": ({}, KNOWN),
}


@functools.cache
def guarded() -> tuple[Node, dict[str, str]]:
    """And the callers' tokens."""
    node = RUNNING.start(1, {
        **ON, "storage.partitions": 2, "core.auth.enabled": "true",
        "core.auth.metrics.enabled": "true"}, name="memquorum-guarded")[0]
    accounts = Admin(node.server).create()
    admin = accounts.token()
    tokens = {"admin": admin, "nobody": "", "forger": admin[:-8] + "A" * 8}
    for user, grants in GRANTS.items():
        accounts.add(User(user, PASSWORD), *grants)
        tokens[user] = log_in(node.server, user, PASSWORD)
    return node, tokens


def calling(method: str, who: str) -> Callable[[], Any]:
    node, tokens = guarded()
    if method != "Subscribe":
        return lambda: rpc(node, method, tokens[who], **METHODS[method][0])
    return lambda: next(rpc(node, method, tokens[who], groupId=who, **METHODS[method][0]))


# This test must come first, because the audit log aggregates repeated refusals.
def test_changes_and_refusals_are_audited() -> None:
    node, tokens = guarded()
    for who in ("everywhere", "reader"):
        node.ask("POST", key_path("carol", "k"), {"value": "secret"}, token=tokens[who])
        code_of(functools.partial(rpc, node, "Set", tokens[who], userId="carol", key="k"))
    ok(node.ask("GET", key_path("carol", "k"), token=tokens["everywhere"]))
    page = nacos(node, "GET", "/v3/console/audit/logs", tokens["admin"],
                 resource="memquorum:users:carol")["data"]["pageItems"]
    assert sorted((each["operator"], each["result"]) for each in page) == [
        *[("everywhere", "SUCCESS")] * 2, *[("reader", "DENIED")] * 2], page
    assert "secret" not in str(page)


def test_every_route_checks_permissions() -> None:
    node, tokens = guarded()
    listed = subprocess.run([node.server.binary, "--list-interfaces"], capture_output=True,
                            text=True, check=True).stdout
    for method, pattern in re.findall(r"^memquorum (\S+) (\S+)$", listed, re.MULTILINE):
        fits = re.sub(r"\{\w+\}", "[^/]+", pattern) + r"(\?.*)?"
        has_route = any(row[0] == method and re.fullmatch(fits, row[1]) for row in ROUTES)
        assert has_route or pattern.partition("/")[2] in METHODS, f"no case: {method} {pattern}"
    assert listed.count("\nmemquorum ") == len(ROUTES) + len(METHODS)
    for method, path, body, allowed, status in ROUTES:
        for who, token in tokens.items():
            wanted = status if who in allowed else 403 if who in KNOWN else 401
            got = node.ask(method, path, body, token=token)
            assert got.status == wanted, f"{who}: {method} {path}: {got}, not {wanted}"


def test_every_grpc_method_checks_permissions() -> None:
    assert METHODS.keys() == SERVICE_OF.keys()
    for method, (_, allowed) in METHODS.items():
        for who in ALL:
            wanted = ("OK" if who in allowed else "PERMISSION_DENIED" if who in KNOWN
                      else "UNAUTHENTICATED")
            got = code_of(calling(method, who))
            assert got == wanted, f"{who}: {method}: {got}, not {wanted}"


def test_a_stream_ends_with_its_permission() -> None:
    node, tokens = guarded()
    stream = rpc(node, "Subscribe", tokens["reader"], topic="ends", groupId="g")
    rpc(node, "Produce", tokens["admin"], topic="ends", entry={"key": "before"})
    assert next(stream).key == "before"
    nacos(node, "DELETE", "/v3/auth/permission", tokens["admin"], role="reader",
          resource="memquorum:topics:*", action="r")
    rpc(node, "Produce", tokens["admin"], topic="ends", entry={"key": "after"})
    assert code_of(lambda: next(stream)) == "PERMISSION_DENIED"


def test_an_administrator_stops_a_node_from_anywhere() -> None:
    node, tokens = guarded()
    ok(node.ask("POST", "/api/v1/admin/shutdown", token=tokens["admin"],
                headers={"X-Forwarded-For": "192.0.2.1"}))
    assert node.server.process.wait(MAX_WAIT_S) == 0
