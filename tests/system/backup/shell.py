"""An operator's shell in a folder of its own, and the nodes that were started from it."""

import contextlib
import os
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from harness.support.commands import attempt
from harness.support.consul_api import ConsulPorts
from harness.support.server import ROOT, Server
from system.upgrade.contents import Request, ask

MUSTERD = Path(os.environ.get("MUSTERD") or ROOT / "build/release/musterd").absolute()
MAX_WAIT_S = 120


class Node(Server):
    """With Consul's API."""

    def __init__(self, ports: ConsulPorts, **how: Any) -> None:
        super().__init__(name="backup", ready_s=MAX_WAIT_S, **how)
        self.args[:0] = [f"--{name}={value}" for name, value in ports.settings.items()]
        # Nothing listens at the addresses of the persistent instances.
        self.env["MUSTER_NAMING_HEALTHCHECK_ENABLED"] = "false"
        self.consul = ports.api

    def publish(self, group: str, content: str) -> bool:
        form = {"dataId": "key", "group": group, "content": content}
        return ask(self.address, Request("POST", "/v1/cs/configs", form))[2] == b"true"

    def config(self, group: str) -> str | None:
        query = {"dataId": "key", "group": group}
        status, _, body = ask(self.address, Request("GET", "/v1/cs/configs", query))
        return body.decode() if status == 200 else None


class Shell(contextlib.ExitStack):
    def __init__(self) -> None:
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="muster-backup-")))
        self.environment = {"HOME": str(self.folder), "PATH": os.environ["PATH"]}

    def node(self, *args: str, data: str = "", port: int | None = None) -> Node:
        """Not started yet."""
        ports = self.enter_context(contextlib.closing(ConsulPorts()))
        node = Node(ports, args=args, port=port, data=self.folder / data if data else None)
        self.callback(node.close)
        return node

    def tries(self, *words: str, wrap: Sequence[str] = (),
              typed: str = "") -> subprocess.CompletedProcess[str]:
        return attempt(*wrap, MUSTERD.with_name("musterctl"), *words, input=typed,
                       timeout_s=3 * MAX_WAIT_S, cwd=self.folder, env=self.environment)

    def does(self, *words: str, typed: str = "") -> str:
        done = self.tries(*words, typed=typed)
        assert done.returncode == 0, f"{words}: {done.returncode} {done.stderr}"
        return done.stdout

    def fails(self, *words: str, says: str, wrap: Sequence[str] = ()) -> None:
        """And leaves all files as they were."""
        before = files_in(self.folder)
        done = self.tries(*words, wrap=wrap)
        assert (done.returncode, done.stdout) == (1, "") and says in done.stderr, f"{done}"
        assert files_in(self.folder) == before, f"{words} changed files"


def files_in(*directories: Path) -> dict[Path, bytes | None]:
    return {each: each.read_bytes() if each.is_file() else None
            for directory in directories for each in directory.rglob("*")}
