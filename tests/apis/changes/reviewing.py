"""Accounts that request and review changes, and a receiver of their notices."""

import contextlib
import dataclasses
import functools
from collections.abc import Callable, Iterator
from typing import Any

from apis.apollo.shared import SETTINGS as APOLLO
from apis.changes.support import API_TOKENS, CONSUL_TOKEN, Namespace, Policy, fresh
from apis.conflux.outside import Call, Listener, Reply, listening
from apis.conflux.shared import ADMIN, PASSWORD
from apis.conflux.shared import settings as conflux_settings
from apis.cross_api.full_node import full_node
from harness.support.api_nodes import RUNNING, Node
from harness.support.consul_api import Api
from harness.support.http_client import Response, fetch, log_in
from harness.support.server import Server

# Nacos' other APIs stay open, so that the writes of all clients reach the policy.
ACCOUNTS = {"core.auth.console.enabled": "true", "security.initial-admin-password": PASSWORD,
            "webhooks.networks": "127.0.0.0/8", "rollouts.sample-interval-ms": "100"}
ROLE = "approvers"


@dataclasses.dataclass(frozen=True)
class User:
    server: Server
    name: str
    token: str

    def at(self, server: Server) -> User:
        return dataclasses.replace(self, server=server)

    def call(self, method: str, path: str, body: Any = None, **query: object) -> Response:
        return fetch(method, self.server.url(f"/muster/v1{path}", ""), body, query=query,
                     token=self.token, headers=API_TOKENS)

    def request(self, of: Policy, config: str, **body: object) -> Response:
        return self.call("POST", "/changes", body, api=of.api, scope=of.scope, config=config)

    def pending(self, of: Policy, config: str, **body: object) -> str:
        response = self.request(of, config, **body)
        assert (response.status, response.json.get("state")) == (202, "PENDING"), response
        return str(response.json["id"])

    def act(self, verb: str, change: str, **body: object) -> Response:
        return self.call("POST", f"/changes/{change}/{verb}", body)

    def show(self, change: str) -> Any:
        return self.call("GET", f"/changes/{change}").ok().json

    def diff(self, change: str) -> dict[str, tuple[str | None, str | None]]:
        return {part["name"]: (part["before"], part["after"]) for part in self.show(change)["diff"]}

    def listed(self, **query: object) -> list[str]:
        found: list[str] = []
        position = ""
        while True:
            page = self.call("GET", "/changes", **query, **{"from": position}).ok().json
            found += [each["id"] for each in page["changes"]]
            if not (position := page["next"]):
                return found


@dataclasses.dataclass(frozen=True)
class Team:
    """The author can write every Nacos config, and the two approvers have only their role."""

    admin: User

    @classmethod
    def of(cls, server: Server) -> Team:
        return cls(User(server, ADMIN, log_in(server, ADMIN, PASSWORD)))

    def manage(self, what: str, **form: str) -> None:
        fetch("POST", self.admin.server.url(f"/v3/auth/{what}"), form=form,
              token=self.admin.token).ok()

    def user(self, *roles: str) -> User:
        name = fresh()
        self.manage("user", username=name, password=PASSWORD)
        for role in roles:
            self.manage("role", role=role, username=name)
        return User(self.admin.server, name, log_in(self.admin.server, name, PASSWORD))

    def permitted(self, resource: str, action: str, *roles: str) -> User:
        role = fresh()
        user = self.user(role, *roles)
        self.manage("permission", role=role, resource=resource, action=action)
        return user

    @functools.cached_property
    def author(self) -> User:
        """Is also an approver, which must not count for the author's own changes."""
        return self.permitted("*:*:*", "rw", ROLE)

    @functools.cached_property
    def first(self) -> User:
        return self.user(ROLE)

    @functools.cached_property
    def second(self) -> User:
        return self.user(ROLE)

    def policy(self, scope: str, api: str = "nacos") -> Policy:
        return Policy(self.admin.server, scope, api, self.admin.token)

    def namespace(self) -> Namespace:
        made = Namespace(self.admin.server, token=self.admin.token)
        made.create()
        return made

    def complete(self, change: str) -> None:
        assert self.first.act("approve", change).ok().json["state"] == "COMPLETED"

    @contextlib.contextmanager
    def webhook(self, of: Policy | None, reply: Callable[[Call], Reply] = lambda _: (200, {}),
                **fields: object) -> Iterator[Receiver]:
        name = fresh()
        scope = {"api": of.api, "scope": of.scope} if of else {}
        with listening(reply) as listener:
            body = {"name": name, "url": f"{listener.url}/in?token=hidden", **fields}
            added = self.admin.call("POST", "/webhooks", body, **scope).ok().json
            yield Receiver(name, added.get("secret", ""), listener)
            self.admin.call("DELETE", f"/webhooks/{name}").ok()


@dataclasses.dataclass(frozen=True)
class Receiver:
    name: str
    secret: str
    listener: Listener

    @property
    def calls(self) -> list[Call]:
        return self.listener.calls

    def types(self) -> list[str]:
        return [call.json["type"] for call in self.calls]


def require_approval(policy: Policy, count: int = 1, **fields: Any) -> None:
    policy.set(approval={"role": ROLE, "count": count}, **fields)


def refused(response: Response, status: int, words: str) -> None:
    assert (response.status, words in response.text) == (status, True), response


@functools.cache
def reviewed_node() -> tuple[Node, Api, Team]:
    node, ports = RUNNING.enter_context(full_node({
        **conflux_settings(), **APOLLO, **ACCOUNTS, "config.capacity.limit-check": "true",
        "consul.acl.enabled": "true", "consul.acl.tokens.initial-management": CONSUL_TOKEN}))
    return node, ports.api.but(token=CONSUL_TOKEN), Team.of(node.server)
