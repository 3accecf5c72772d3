"""Creates Conflux tenants and their users."""

from typing import Any

from apis.conflux.shared import (
    PASSWORD,
    fresh,
    guarded,
    ok,
)
from harness.support.api_nodes import Node
from harness.support.http_client import fetch

ANY_RATE = {"max_api_requests_per_minute": 0}


def make_tenant(node: Node, token: str = "", **quotas: object) -> str:
    name = fresh()
    ok(node.ask("POST", "/sa/tenants", {"name": name, "quotas": {**ANY_RATE, **quotas}},
                token=token), 201)
    return name


def log_in(user: str, password: str = PASSWORD) -> Any:
    return ok(guarded()[0].ask("POST", "/v1/login", {"username": user, "password": password}))


def member(tenant: str, role: str) -> tuple[str, str]:
    """The name and the token of a new user."""
    node, root = guarded()
    user = fresh("user")
    ok(node.ask("POST", f"/tenants/{tenant}/users",
                {"username": user, "password": PASSWORD, "role": role}, token=root), 201)
    return user, log_in(user)["token"]


def nacos_status(node: Node, path: str, token: str, method: str = "POST", **form: str) -> int:
    return fetch(method, node.server.url(path), query=form, token=token).status
