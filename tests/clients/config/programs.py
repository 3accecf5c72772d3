"""Programs that run beside a test, and the configs that they read."""

import contextlib
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from apis.conflux.shared import PASSWORD, fresh, nacos, ok
from clients.support.accounts import ask
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.commands import spawned
from harness.support.http_client import log_in
from harness.support.server import wait_until


class Program:
    def __init__(self, process: subprocess.Popen[bytes], log: Path) -> None:
        self.process, self._log = process, log

    def output(self) -> str:
        return self._log.read_text()

    def says(self, text: str) -> None:
        wait_until(lambda: text in self.output(), MAX_WAIT_S,
                   lambda: f"{text!r} in {self.output()!r}", 0.02)


@contextlib.contextmanager
def running(*command: object, cwd: Path, env: Mapping[str, str]) -> Iterator[Program]:
    with (tempfile.NamedTemporaryFile() as log,
          spawned(list(map(str, command)), cwd=cwd, env=env, stdin=subprocess.PIPE,
                  stdout=log, stderr=log) as process):
        yield Program(process, Path(log.name))


def release(node: Node, path: str, content: str, token: str = "", **labels: str) -> None:
    """`path` is TENANT/APP/ENV/NAME. With labels, it is a canary release."""
    target = f"/api/v1/configs/{path}"
    if node.ask("GET", target, token=token).status == 404:
        tenant, app, env, name = path.split("/")
        ok(node.ask("POST", "/api/v1/mgt/configs", {
            "namespace": {"tenant": tenant, "app": app, "env": env}, "name": name,
            "content": content}, token=token), 201)
        return
    strategy = {"strategy": {"type": "canary", "canary_labels": labels}} if labels else {}
    ok(node.ask("POST", f"{target}/publish", {"content": content, **strategy}, token=token))


def restricted_user(node: Node, token: str, permissions: Mapping[str, str]) -> tuple[str, str]:
    """Returns the name and token of a new Nacos user. `permissions` maps resources to actions."""
    user = fresh("ann")
    nacos(node, "/v3/auth/user", token, username=user, password=PASSWORD)
    nacos(node, "/v3/auth/role", token, username=user, role=user)
    for resource, action in permissions.items():
        nacos(node, "/v3/auth/permission", token, role=user, resource=resource, action=action)
    return user, log_in(node.server, user, PASSWORD)


def publish(node: Node, name: str, content: str, token: str = "", **more: str) -> None:
    """An empty content removes the Nacos config."""
    assert ask(node.server, "POST" if content else "DELETE", "/v1/cs/configs", token,
               **{"dataId": name, "group": "DEFAULT_GROUP", "content": content, **more}) == "true"
