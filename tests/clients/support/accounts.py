"""Users of a server, and clients of SDKs that log in as them."""

import http.client
import itertools
import json
import threading
import time
import urllib.parse
from collections.abc import Callable
from dataclasses import dataclass
from typing import Self

from harness.support.http_client import receive
from harness.support.server import Server

from .adapter import Adapter

# SDKs beside it try wrong passwords, and whoever does has to wait.
OWN_ADDRESS = "127.0.0.2"
EVERYTHING = ("public:*:*", "rw")
READING = ("public:*:*", "r")
FORM = "application/x-www-form-urlencoded"


@dataclass(frozen=True)
class User:
    """Has one role, of the same name."""

    name: str
    password: str = "Right-1-password"


class RefusedError(AssertionError):
    """The server's status and text."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status}: {text}")
        self.status, self.text = status, text


def ask(server: Server, method: str, path: str, token: str = "", **parameters: str) -> str:
    """What a node answers to a request below /nacos, from an address without SDKs."""
    link = http.client.HTTPConnection(server.host, server.port, timeout=60,
                                      source_address=(OWN_ADDRESS, 0))
    shown = {"Authorization": f"Bearer {token}"} if token else {}
    form = urllib.parse.urlencode(parameters)
    if method in ("GET", "DELETE"):
        link.request(method, f"/nacos{path}?{form}", headers=shown)
    else:
        link.request(method, f"/nacos{path}", form, {"Content-Type": FORM, **shown})
    response = receive(link)
    if response.status != 200:
        raise RefusedError(response.status, response.text)
    return response.text


def log_in(server: Server, user: User) -> dict[str, str | int | bool]:
    """With `accessToken` and `tokenTtl`."""
    return json.loads(ask(server, "POST", "/v3/auth/user/login", username=user.name,
                          password=user.password))


class Admin:
    """The first administrator, at one node. Thread-safe."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.me = User("nacos", "First-1-administrator")
        self._lock, self._adding = threading.Lock(), threading.Lock()
        self._token, self._renew_at = "", 0.0

    def create(self) -> Self:
        """Works once, on any node."""
        ask(self.server, "POST", "/v3/auth/user/admin", password=self.me.password)
        return self

    def token(self) -> str:
        """One that lasts for a while."""
        with self._lock:
            if time.monotonic() >= self._renew_at:
                response = log_in(self.server, self.me)
                self._token = str(response["accessToken"])
                self._renew_at = time.monotonic() + int(response["tokenTtl"]) / 2
            return self._token

    def _change(self, method: str, what: str, **parameters: str) -> None:
        ask(self.server, method, f"/v3/auth/{what}", self.token(), **parameters)

    def add(self, user: User, *permissions: tuple[str, str]) -> User:
        """One at a time: a new password costs the server work on purpose."""
        with self._adding:
            self._change("POST", "user", username=user.name, password=user.password)
        self._change("POST", "role", role=user.name, username=user.name)
        for permission in permissions:
            self.grant(user, permission)
        return user

    def grant(self, user: User, permission: tuple[str, str]) -> None:
        resource, action = permission
        self._change("POST", "permission", role=user.name, resource=resource, action=action)

    def revoke(self, user: User, permission: tuple[str, str]) -> None:
        resource, action = permission
        self._change("DELETE", "permission", role=user.name, resource=resource, action=action)

    def set_password(self, user: User, password: str) -> None:
        self._change("PUT", "user", username=user.name, newPassword=password)


class SignedIn:
    """An adapter whose clients are made with a user's name and password. Has the calls of an
    Adapter; the events of its listeners are kept apart from those of other clients."""

    _numbers = itertools.count(1)

    def __init__(self, adapter: Adapter, user: User, addresses: str, namespace: str = "") -> None:
        self._adapter = adapter
        self._account = {"username": user.name, "password": user.password,
                         "server": addresses, "namespace": namespace}
        self._prefix = f"{user.name}-{next(self._numbers)}"
        self._lock = threading.Lock()
        self._made: set[str] = set()

    def _own(self, name: str) -> str:
        return f"{self._prefix}-{name}"

    def call(self, op: str, client: str = "main", **members: object) -> object:
        name = self._own(client)
        with self._lock:
            if name not in self._made:
                self._adapter.call("account", name, **self._account)
                self._made.add(name)
        if "tag" in members:
            members["tag"] = self._own(str(members["tag"]))
        return self._adapter.call(op, name, **members)

    def events(self, tag: str) -> list[object]:
        return self._adapter.events(self._own(tag))

    def await_event(self, tag: str, wanted: Callable[[object], bool], deadline_s: float,
                    what: str) -> float:
        return self._adapter.await_event(self._own(tag), wanted, deadline_s, what)
