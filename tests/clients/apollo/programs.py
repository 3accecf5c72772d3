"""Installs Apollo's clients into build/clients, once, and starts them.

Left alone they would ask the host `apollo.meta`, read /opt/settings and write to /opt/data, or
follow the user's environment: each is given an address and a folder, and no environment."""

import concurrent.futures
import contextlib
import os
import shutil
from collections.abc import Mapping
from pathlib import Path

from clients.harness.adapter import Adapter
from clients.harness.install import BUILD, _java_home, once, run
from support import golang

HERE = Path(__file__).resolve().parent
WORK = BUILD / "apollo-run"
# In place of one second, which a busy machine does not keep.
TIMEOUTS = {f"apollo.{name}Timeout": 20_000
            for name in ("connect", "read", "discoveryConnect", "discoveryRead")}


def _install_go() -> Path:
    return once("apollo-go", (HERE / "go").iterdir(), lambda to: run(
        [golang.program(), "build", "-o", to / "adapter", "."], HERE / "go"))


def _install_node() -> Path:
    inputs = list((HERE / "node").glob("package*.json"))

    def install(to: Path) -> None:
        for each in inputs:
            shutil.copy(each, to)
        run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], to)

    return once("apollo-node", inputs, install)


class Programs:
    """Their logs stay in WORK."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self._stack = stack
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self._java, self._go, self._node = pool.map(
                lambda install: install(),
                [lambda: _java_home("apollo"), _install_go, _install_node])
        shutil.rmtree(WORK, ignore_errors=True)
        WORK.mkdir()
        (WORK / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n")
        (WORK / "server.properties").touch()

    def _start(self, name: str, address: str, *command: str) -> Adapter:
        bare = ["env", "-i", f"PATH={os.environ['PATH']}", *command]
        return self._stack.enter_context(
            contextlib.closing(Adapter(name, lambda _: bare, address, WORK / name)))

    def java(self, name: str, main: str, meta: str, properties: Mapping[str, str]) -> Adapter:
        """`main` is a class with its module: `client.Plain`."""
        home, work = self._java / main.partition(".")[0], WORK / name
        own = {"apollo.meta": meta, "apollo.cache-dir": work, "user.home": work,
               "apollo.path.server.properties": WORK / "server.properties",
               "java.io.tmpdir": work, "jdk.net.hosts.file": WORK / "hosts",
               "file.encoding": "UTF-8", **TIMEOUTS, **properties}
        return self._start(
            name, meta, "java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            *(f"-D{key}={value}" for key, value in own.items()),
            "-cp", f"{home}/classes:{home}/lib/*", f"apollo.{main}")

    def go(self, name: str, address: str) -> Adapter:
        return self._start(name, address, str(self._go / "adapter"))

    def node(self, name: str, address: str) -> Adapter:
        return self._start(name, address, f"NODE_PATH={self._node}/node_modules", "node",
                           str(HERE / "node/adapter.js"))
