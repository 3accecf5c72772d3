"""A server with accounts, and callers of each kind for it."""

import base64
import functools
from typing import Any

from apis.apollo.shared import RUNNING, SETTINGS, USER, Portal, fresh
from harness.support.api_nodes import Node
from harness.support.http_client import fetch, log_in

ACCOUNTS = {"core.auth.enabled": "true", "core.auth.admin.enabled": "true"}
ADMINISTRATOR, PASSWORD = "nacos", "a long pass word 1"


def at_nacos(node: Node, method: str, path: str, token: str = "", **form: str) -> Any:
    """Asks the Nacos API, which manages the accounts."""
    return fetch(method, node.server.url(f"/v3/auth{path}"), query=form,
                 headers={"Authorization": token} if token else {}).ok().json


@functools.cache
def guarded() -> Portal:
    """By the token of the settings."""
    node = RUNNING.start(1, {**SETTINGS, **ACCOUNTS}, name="apollo-accounts")[0]
    at_nacos(node, "POST", "/user/admin", password=PASSWORD)
    return Portal(node)


def by_password(name: str, password: str = PASSWORD) -> Portal:
    letters = base64.b64encode(f"{name}:{password}".encode()).decode()
    return Portal(guarded().node, f"Basic {letters}")


@functools.cache
def administrator() -> Portal:
    """Muster's own, logged in."""
    node = guarded().node
    return Portal(node, f"Bearer {log_in(node.server, ADMINISTRATOR, PASSWORD)}")


def manage(method: str, path: str, **form: str) -> Any:
    return at_nacos(guarded().node, method, path, administrator().token, **form)


def new_user(name: str = "") -> tuple[str, Portal]:
    name = name or fresh("user")
    guarded().do("POST", "/users?isCreate=true", {"username": name, "password": PASSWORD})
    return name, by_password(name)


def consumer_body(**more: object) -> dict[str, object]:
    return {"appId": fresh("consumer"), "name": "a script", "orgId": "TEST1", "ownerName": USER,
            **more}


def new_consumer(root: Portal, **more: object) -> Portal:
    return Portal(root.node, root.do("POST", "/consumers", consumer_body(**more))["token"])


def give(consumer: Portal, app: str, name: str = "", envs: str = "") -> Any:
    """The application's role, or those of a namespace."""
    return Portal(consumer.node).do(
        "POST", f"/consumers/{consumer.token}/assign-role?envs={envs}"
                f"&type={'NamespaceRole' if name else 'AppRole'}",
        {"appId": app, "namespaceName": name})


def token_of(user: Portal, **scope: object) -> Portal:
    made = user.do("POST", "/user-tokens", {"name": "for a test", **scope})
    return Portal(user.node, f"Bearer {made['tokenValue']}")
