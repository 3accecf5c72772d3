"""Runs musterctl as an operator does."""

import contextlib
import json
import os
import shlex
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness.support.cluster import Cluster
from harness.support.commands import attempt
from harness.support.server import ROOT, Server

MUSTERD = os.environ.get("MUSTERD") or str(ROOT / "build/release/musterd")
MUSTERCTL = str(Path(MUSTERD).with_name("musterctl"))
ACCOUNTS = "--core.auth.enabled=true"
TIMEOUT_S = 60


class Operator:
    """Somebody at a shell, with a home of their own, who asks one node."""

    def __init__(self, home: Path, node: Server) -> None:
        self.home = home
        self.node = node
        self.scheme = ""
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.startswith(("MUSTER_", "CONSUL_", "XDG_CONFIG_HOME"))}
        self.environment["HOME"] = str(home)

    def command(self, *words: str) -> list[str]:
        return [MUSTERCTL, words[0], "--node", self.scheme + self.node.address, *words[1:]]

    def tries(self, *words: str, typed: str = "",
              **more: str) -> subprocess.CompletedProcess[str]:
        # In bytes: text would lose the ends of lines.
        done = subprocess.run(self.command(*words), input=typed.encode(), capture_output=True,
                              timeout=40, check=False, env={**self.environment, **more})
        return subprocess.CompletedProcess(done.args, done.returncode, done.stdout.decode(),
                                           done.stderr.decode())

    def does(self, *words: str, typed: str = "", **more: str) -> str:
        """What it printed; it has to work."""
        done = self.tries(*words, typed=typed, **more)
        assert done.returncode == 0, f"{words}: {done.returncode} {done.stderr}"
        return done.stdout

    def fails(self, *words: str, says: str, typed: str = "", **more: str) -> None:
        done = self.tries(*words, typed=typed, **more)
        assert (done.returncode, done.stdout) == (1, "") and says in done.stderr, (
            f"{words}: {done.returncode} {done.stdout} {done.stderr}")

    def files(self) -> list[Path]:
        return [each for each in self.home.rglob("*") if each.is_file()]


@contextlib.contextmanager
def operator(*arguments: str) -> Iterator[Operator]:
    """Of a cluster of one node, in which there is no account yet."""
    with (tempfile.TemporaryDirectory(prefix="muster-home-") as home,
          Cluster([Server(name="command-line", args=arguments)]) as cluster):
        yield Operator(Path(home), cluster.nodes[0])


def ctl(line: str, code: int | None = 0, typed: str = "",
        **environment: str) -> subprocess.CompletedProcess[str]:
    return attempt(MUSTERCTL, *shlex.split(line), code=code, input=typed, env=environment,
                   timeout_s=2 * TIMEOUT_S)


class Terminal:
    """Runs command lines exactly as they are typed, in a home folder of its own."""

    def __init__(self, home: Path, **environment: str) -> None:
        self.home = home
        self.environment = {"HOME": str(home), **environment}

    def __call__(self, line: str, code: int | None = 0, typed: str = "",
                 **more: str) -> subprocess.CompletedProcess[str]:
        return attempt(Path(MUSTERCTL).absolute(), *shlex.split(line), code=code, input=typed,
                       env=self.environment | more, cwd=self.home, timeout_s=2 * TIMEOUT_S)

    def json(self, line: str, **more: str) -> Any:
        return json.loads(self(f"{line} -o json", 0, "", **more).stdout)
