"""Nodes with their consoles and Consul's API, and requests that go around the page."""

import contextlib
import json
from collections.abc import Iterator, Mapping
from typing import Any

from harness.support import cluster as harness
from harness.support.consul_api import Api, ConsulPorts
from harness.support.http_client import fetch, log_in
from harness.support.server import CLUSTER_OFFSET, Server, wait_until
from harness.support.stopping import stop_cleanly

MAX_WAIT_S = 60
PASSWORD = "Console-test-1"
CONSUL_TOKEN = "0f6e3c1a-7b52-4d0e-9a43-5c8d21e7b690"
GUARDED = {"core.auth.enabled": "true", "consul.acl.enabled": "true",
           "consul.acl.default-policy": "deny",
           "consul.acl.tokens.initial-management": CONSUL_TOKEN}


class Node(Server):
    def __init__(self, settings: Mapping[str, object]) -> None:
        self.ports = ConsulPorts()
        # Consul and DNS use only two of the three reserved ports.
        self.console_port: int = self.ports.api.port + CLUSTER_OFFSET
        super().__init__(name="console", ready_s=MAX_WAIT_S, settings={
            **self.ports.settings, "console.port": self.console_port, **settings})

    @property
    def console(self) -> str:
        return f"http://127.0.0.1:{self.console_port}"

    def close(self) -> None:
        super().close()
        self.ports.close()


class Cluster:
    """`is_guarded`: with accounts and Consul's ACLs. Browsers look at the first node, and
    requests go to the last, so that what a test sees has crossed the cluster."""

    def __init__(self, nodes: list[Node], settings: Mapping[str, object]) -> None:
        self.nodes = nodes
        self.settings = settings
        self.is_guarded = "core.auth.enabled" in settings
        self.token = ""

    @property
    def consul(self) -> Api:
        return self._consul_at(-1)

    def _consul_at(self, node: int) -> Api:
        return self.nodes[node].ports.api.but(token=CONSUL_TOKEN if self.is_guarded else "")

    def ask(self, method: str, path: str, params: Mapping[str, object] | None = None,
            headers: Mapping[str, str] | None = None, node: int = -1) -> tuple[int, str]:
        """As the administrator; `path` begins with /nacos or /muster. The node asked has all that
        was done before, and afterwards the first node has what was done here."""
        crosses = self.nodes[node] is not self.nodes[0]
        if crosses:
            self._catch_up(node)
        answer = self._send(method, path, params, headers, node)
        if crosses and method != "GET":
            self._catch_up(0)
        return answer

    def _catch_up(self, node: int) -> None:
        """Nacos' reads are answered from what a node has applied, which may be behind."""
        status, text = self._send("POST", "/nacos/v3/admin/cs/ops/localCache", node=node)
        assert status == 200, f"catching up: {status} {text[:300]}"
        # That was for the partitions of configs. A read of Consul does it for partition 0.
        self._consul_at(node).get("/v1/session/list")

    def _send(self, method: str, path: str, params: Mapping[str, object] | None = None,
              headers: Mapping[str, str] | None = None, node: int = -1) -> tuple[int, str]:
        has_form = method in ("POST", "PUT")
        response = fetch(method, self.nodes[node].url(path, context=""),
                         form=(params or {}) if has_form else None,
                         query=None if has_form else params,
                         headers={"Authorization": f"Bearer {self.token}", **(headers or {})})
        return response.status, response.text

    def api(self, method: str, path: str, params: Mapping[str, object] | None = None,
            headers: Mapping[str, str] | None = None, node: int = -1) -> Any:
        """The same where it has to succeed: the data, without Nacos' envelope."""
        status, text = self.ask(method, path, params, headers, node)
        assert status == 200, f"{method} {path}: {status} {text[:300]}"
        said = json.loads(text)
        if not isinstance(said, dict) or not {"code", "data"} <= set(said):
            return said
        assert said["code"] in (0, 200), f"{method} {path}: {text[:300]}"
        return said["data"]

    def log_in(self, user: str) -> str:
        """At the first node, which knows all of the accounts once this has worked."""
        return log_in(self.nodes[0], user, PASSWORD)

    def add_user(self, name: str, permissions: Mapping[str, str]) -> None:
        """With a role of the same name that has these actions on these resources."""
        auth = "/nacos/v3/auth"
        self.api("POST", f"{auth}/user", {"username": name, "password": PASSWORD}, node=0)
        self.api("POST", f"{auth}/role", {"role": name, "username": name}, node=0)
        for resource, action in permissions.items():
            self.api("POST", f"{auth}/permission",
                     {"role": name, "resource": resource, "action": action}, node=0)

    def is_whole(self) -> bool:
        for at in range(len(self.nodes)):
            status, text = self._send("GET", "/nacos/v3/admin/core/cluster/node/list", node=at)
            if status != 200 or any(one["state"] != "UP" for one in json.loads(text)["data"]):
                return False
        return self.consul.has_leader()


@contextlib.contextmanager
def running(is_guarded: bool, size: int = 3,
            more: Mapping[str, object] | None = None) -> Iterator[Cluster]:
    settings = {"storage.partitions": 2, **(GUARDED if is_guarded else {}), **(more or {})}
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(contextlib.closing(Node(settings))) for _ in range(size)]
        harness.Cluster(nodes, standalone=size == 1).start()
        cluster = Cluster(nodes, settings)
        if is_guarded:
            route = "login" if "security.initial-admin-password" in settings else "admin"
            first = ("POST", f"/nacos/v3/auth/user/{route}",
                     {"username": "nacos", "password": PASSWORD})
            # Accounts wait until each member has heard the others' versions.
            wait_until(lambda: cluster.ask(*first, node=0)[0] == 200, MAX_WAIT_S, "an admin", 0.2)
            cluster.token = cluster.log_in("nacos")
        wait_until(cluster.is_whole, MAX_WAIT_S, "all see each other up")
        yield cluster
        stop_cleanly(nodes)
