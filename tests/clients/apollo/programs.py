"""Installs Apollo's clients, and starts them.

Left alone they would ask the host `apollo.meta`, read /opt/settings and write to /opt/data, or
follow the user's environment: each is given an address and a folder, and no environment."""

import contextlib
import os
from collections.abc import Mapping
from pathlib import Path

from clients.support import examples, jvm, packages
from clients.support.adapter import Adapter
from clients.support.java_apps import PARENT_POM
from clients.support.workdir import workdir

HERE = Path(__file__).resolve().parent
# In place of one second, which a busy machine does not keep.
TIMEOUTS = {f"apollo.{name}Timeout": 20_000
            for name in ("connect", "read", "discoveryConnect", "discoveryRead")}


def install() -> tuple[dict[str, Path], Path, Path]:
    """Returns the Java programs by folder, the Go program and the Node modules."""
    shared = (HERE.parent / "apps/shared").glob("*.java")
    openapi = packages.java_project("apollo-java", HERE, PARENT_POM, *shared) / "openapi"
    return ({"openapi": openapi, "client": examples.java_adapter("apollo", HERE / "client")},
            packages.go_program("apollo-go", HERE / "go"),
            packages.node_modules("apollo-node", HERE / "node"))


class Programs:
    def __init__(self, stack: contextlib.ExitStack) -> None:
        self._stack = stack
        self._java, self._go, self._node = install()
        self._work = stack.enter_context(workdir("apollo"))
        (self._work / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n")
        (self._work / "server.properties").touch()

    def _start(self, name: str, address: str, *command: str) -> Adapter:
        bare = ["env", "-i", f"PATH={os.environ['PATH']}", *command]
        return self._stack.enter_context(
            contextlib.closing(Adapter(name, lambda _: bare, address, self._work / name)))

    def java(self, name: str, main: str, meta: str, properties: Mapping[str, str]) -> Adapter:
        """`main` is a class with its folder: `client.Plain`."""
        home, work = self._java[main.partition(".")[0]], self._work / name
        own = {"apollo.meta": meta, "apollo.cache-dir": work,
               "apollo.path.server.properties": self._work / "server.properties",
               "jdk.net.hosts.file": self._work / "hosts", "file.encoding": "UTF-8",
               "stdout.encoding": "UTF-8", **TIMEOUTS, **properties}
        return self._start(name, meta, *jvm.command(home, f"apollo.{main}", work, own))

    def go(self, name: str, address: str) -> Adapter:
        return self._start(name, address, str(self._go))

    def node(self, name: str, address: str) -> Adapter:
        return self._start(name, address, f"NODE_PATH={self._node}", "node",
                           str(HERE / "node/adapter.js"))
