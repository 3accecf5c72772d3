"""Servers that all tests share, each started at its first use, and ways to ask them.

A test works in a tenant of its own (`fresh`), and leaves every node running."""

import base64
import dataclasses
import functools
import itertools
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from harness.support.api_nodes import RUNNING, Node
from harness.support.assertions import wait_equal
from harness.support.http_client import Response, fetch, log_in

SETTINGS = {"conflux.enabled": "true", "storage.partitions": 2,
            "conflux.webhooks.networks": "127.0.0.0/8"}
ACCOUNTS = {"core.auth.enabled": "true", "core.auth.admin.enabled": "true"}
ADMIN, PASSWORD = "nacos", "a long pass word 1"
CONFIGS = "/api/v1/mgt/configs"
_numbers = itertools.count(1)


def fresh(word: str = "tenant") -> str:
    """A name that no other test has."""
    return f"{word}-{next(_numbers)}"


@functools.cache
def folder() -> Path:
    return Path(RUNNING.enter_context(tempfile.TemporaryDirectory(prefix="muster-conflux-")))


@functools.cache
def settings() -> dict[str, object]:
    """With a key file that has the one key `main`."""
    keys = folder() / "keys"
    keys.write_text(f"main: {base64.b64encode(os.urandom(32)).decode()}\n")
    keys.chmod(0o600)
    return {**SETTINGS, "conflux.encryption.key-file": keys}


@functools.cache
def single() -> Node:
    """Without accounts."""
    return RUNNING.start(1, settings(), name="conflux")[0]


@functools.cache
def cluster() -> list[Node]:
    """Three, without accounts."""
    return RUNNING.start(3, settings(), name="conflux-cluster")


@functools.cache
def guarded() -> tuple[Node, str]:
    """One with accounts, and the token of its administrator."""
    node = RUNNING.start(1, {**settings(), **ACCOUNTS}, name="conflux-guarded")[0]
    return node, make_admin(node)


def nacos(node: Node, path: str, token: str = "", **form: str) -> Any:
    """Posts a form to the Nacos API of the same process."""
    return fetch("POST", node.server.url(path), form=form, token=token).ok().json


def make_admin(node: Node) -> str:
    nacos(node, "/v3/auth/user/admin", password=PASSWORD)
    return log_in(node.server, ADMIN, PASSWORD)


def ok(answer: Response, status: int = 200) -> Any:
    """Its JSON, if it has that status."""
    assert answer.status == status, f"{answer}, not {status}"
    return answer.json


def refused(answer: Response, status: int, cause: str = "") -> None:
    assert answer.status == status and cause in answer.json["message"], (
        f"{answer}, not {status} with {cause!r}")


def user_of(node: Node, admin_token: str, tenant: str, role: str) -> str:
    """The token of a new user who has that role."""
    who = {"username": fresh("user"), "password": PASSWORD}
    ok(node.ask("POST", f"/tenants/{tenant}/users", {**who, "role": role}, token=admin_token), 201)
    return ok(node.ask("POST", "/api/v1/auth/login", who))["token"]


@dataclasses.dataclass(frozen=True)
class Config:
    node: Node
    id: int
    tenant: str
    name: str
    token: str = ""

    @property
    def path(self) -> str:
        return f"{self.tenant}/shop/prod/{self.name}"

    def through(self, node: Node) -> Config:
        return dataclasses.replace(self, node=node)

    def ask(self, method: str, below: str = "", body: Any = None,
            headers: Mapping[str, str] | None = None) -> Response:
        return self.node.ask(method, f"{CONFIGS}/{self.id}{below}", body, token=self.token,
                             headers=headers)

    def fetch(self, **labels: str) -> Response:
        return self.node.ask(
            "GET", f"/api/v1/fetch/config/{self.path}", token=self.token,
            headers={f"X-Client-Label-{name}": value for name, value in labels.items()})

    def await_content(self, content: str, **labels: str) -> None:
        wait_equal(lambda: self.fetch(**labels).text, content)


def create(node: Node, content: str = "n = 1\n", *, name: str = "app.toml", tenant: str = "",
           token: str = "", **more: Any) -> Config:
    """In application `shop`, environment `prod`."""
    tenant = tenant or fresh()
    made = ok(node.ask("POST", CONFIGS, {
        "namespace": {"tenant": tenant, "app": "shop", "env": "prod"}, "name": name,
        "content": content, **more}, token=token), 201)
    return Config(node, made["id"], tenant, name, token)
