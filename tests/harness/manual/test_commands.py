"""Runs the tutorials, and then the guides on the cluster that one of the tutorials sets up.

Environment: MUSTERD = the server, with musterctl beside it (default build/release/musterd).
"""

import contextlib
import re
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.manual.commands import Command, runnable_commands
from harness.manual.contents import DOCS, GUIDES, README, TUTORIALS
from harness.manual.machines import (
    NODES,
    PACKAGE,
    SPARE_HOSTS,
    Host,
    Workstation,
    can_create_machines,
)
from harness.manual.pages import read
from harness.manual.terminal import TRANSCRIPTS, CloneTerminal, Terminal, ports_in_use
from harness.support.checks import from_conda
from harness.support.server import ROOT

SECURED_CLUSTER = DOCS / "tutorials/secured-cluster.md"
# The suite `examples` runs the others, because it has their compilers and proxies.
OWN_GUIDES = [path for path in GUIDES if path.parent.name != "connect"]
NAMES_SPARE_HOST = re.compile(r"10\.0\.0\.[456${]")
IS_HEALTHY = [
    Command(0, "sleep 1", None),
    Command(0, f"curl https://{{{','.join(NODES)}}}:8848/health/ready; "
            "musterctl status -o json | jq -c .warnings", ['{"status":"UP"}' * len(NODES) + "[]"])]


def name_of(path: Path) -> str:
    return f"{path.parent.name}-{path.stem}" if path in GUIDES else path.stem


class SecuredCluster(contextlib.ExitStack):
    """After a guide has failed, the next one gets a new cluster, so that it does not fail too."""

    is_intact = False
    tutorial_failed = False

    def set_up(self) -> None:
        assert not self.tutorial_failed, f"{SECURED_CLUSTER.name} has failed"
        if self.is_intact:
            return
        self.close()
        self.tutorial_failed = True
        self.home = Path(self.enter_context(tempfile.TemporaryDirectory()))
        (self.home / PACKAGE).touch()
        self.workstation = self.enter_context(Workstation())
        for address in NODES:
            self.enter_context(Host(self.workstation, address, TRANSCRIPTS / f"{address}.log"))
        with Terminal(SECURED_CLUSTER.stem, self.home, self.workstation.inside) as terminal:
            terminal.run([*runnable_commands(read(SECURED_CLUSTER)), *IS_HEALTHY])
        self.is_intact, self.tutorial_failed = True, False

    def follow(self, name: str, commands: list[Command]) -> None:
        self.set_up()
        self.is_intact = False
        files = set(self.home.glob("[!.]*")) | set(self.home.glob("tls/*"))
        variables = (self.home / ".variables").read_text()
        with Terminal(name, self.home, self.workstation.inside) as terminal:
            if any(NAMES_SPARE_HOST.search(command.host + command.text) for command in commands):
                for address in SPARE_HOSTS:
                    log = TRANSCRIPTS / f"{name}-{address}.log"
                    terminal.enter_context(Host(self.workstation, address, log))
            terminal.run(commands)
            (self.home / ".variables").write_text(variables)
            terminal.run(IS_HEALTHY)
        for path in {*self.home.glob("[!.]*"), *self.home.glob("tls/*")} - files:
            shutil.rmtree(path, ignore_errors=True)
            path.unlink(missing_ok=True)
        self.is_intact = True


@pytest.fixture(scope="module")
def secured_cluster() -> Iterator[SecuredCluster]:
    if not can_create_machines():
        pytest.skip("the guides need root, namespaces and overlay mounts")
    with SecuredCluster() as cluster:
        yield cluster


def test_failing_commands_are_found(tmp_path: Path) -> None:
    with CloneTerminal("failing-commands", tmp_path) as terminal:
        for text, output in (("false | true", None), ("echo one two", ["one"]),
                             ("echo one; false", ["one"]), ("echo one two", ["... three"]),
                             ("echo /etc/muster", None)):
            with pytest.raises(AssertionError, match="^line 1: "):
                terminal.run([Command(1, text, output)])


@pytest.mark.parametrize("path", sorted({README, *TUTORIALS} - {SECURED_CLUSTER}), ids=name_of)
def test_local_tutorial(path: Path, tmp_path: Path) -> None:
    # The commands would change the data of whatever listens there.
    if taken := ports_in_use():
        pytest.skip(f"the manual's commands need the default ports, and these are in use: {taken}")
    with CloneTerminal(name_of(path), tmp_path) as terminal:
        terminal.run(runnable_commands(read(path)))
        with pytest.raises(AssertionError, match="404"):
            terminal.run([Command(0, "curl 127.0.0.1:8500/v1/kv/missing", None)])


def test_cluster_tutorial(secured_cluster: SecuredCluster) -> None:
    secured_cluster.set_up()


@pytest.mark.parametrize("path", OWN_GUIDES, ids=name_of)
def test_guide(path: Path, secured_cluster: SecuredCluster) -> None:
    if path.stem == "opentofu" and not (ROOT / "build/opentofu").exists():
        pytest.skip(from_conda("OpenTofu"))
    if commands := runnable_commands(read(path)):
        secured_cluster.follow(name_of(path), commands)
