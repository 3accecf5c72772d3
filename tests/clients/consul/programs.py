"""Installs Consul's clients and runs them."""

import contextlib
import os
import platform
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from clients.support import packages
from clients.support.adapter import Adapter
from clients.support.install import INSTALLERS, ROOT
from clients.support.workdir import LOGS, workdir
from harness.support.commands import run, spawned
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import PortFamily

HERE = Path(__file__).resolve().parent
BUILD = ROOT / "build/clients"
LIBRARIES = f"usr/lib/{platform.machine()}-linux-gnu"


def go_adapter() -> Path:
    return packages.go_program("consul-api", HERE / "go")


def consul_template() -> Path:
    return packages.go_program("consul-template", HERE / "go",
                               "github.com/hashicorp/consul-template")


def python() -> Path:
    return packages.venv("consul-python", HERE / "requirements.txt") / "bin/python"


def node_modules() -> Path:
    return packages.node_modules("consul-node", HERE / "node")


def debian_tools() -> Path:
    """Returns the root folder of HAProxy and VictoriaMetrics."""
    return packages.debian(HERE / "packages.txt", BUILD / "consul-tools")


def traefik() -> Path | None:
    return packages.conda_program("traefik", "3.7.1")


def patroni() -> Path:
    """Returns its virtual environment. That uses the system's Python, because Patroni may run as a
    user who cannot read one in a home folder."""
    return packages.venv("consul-patroni", HERE / "requirements-apps.txt",
                         shutil.which("python3", path=os.defpath) or sys.executable)


def postgresql(parent: Path = BUILD) -> Path:
    return packages.debian(HERE / "packages-apps.txt", parent / "consul-postgresql")


@contextlib.contextmanager
def scratch() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="muster-test-") as folder:
        yield Path(folder)


@contextlib.contextmanager
def free_port() -> Iterator[int]:
    family = PortFamily()
    try:
        yield family.port
    finally:
        family.release()


@contextlib.contextmanager
def adapter(sdk: str, address: str) -> Iterator[Adapter]:
    """Of `consul/api`, or of an SDK of Nacos."""
    command = (lambda _: [go_adapter()]) if sdk == "consul/api" else INSTALLERS[sdk]()
    with (workdir("consul") as folder,
          contextlib.closing(Adapter(sdk, command, address, folder / "work")) as started):
        yield started


def environment(**more: object) -> dict[str, str]:
    """Without the user's own servers, proxies and tokens."""
    return {"PATH": os.environ["PATH"], **{name: str(value) for name, value in more.items()}}


@contextlib.contextmanager
def running(name: str, *command: str | Path, **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    """Killed at the end of the block; a failure within it names the log."""
    LOGS.mkdir(parents=True, exist_ok=True)
    path = LOGS / f"client-{name}.log"
    options.setdefault("env", environment())
    with path.open("wb") as log, spawned(
            command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options) as process:
        try:
            yield process
        except AssertionError as problem:
            problem.args = (f"{problem}; see {path}",)
            raise


def succeeds(*command: str | Path, **variables: object) -> None:
    run(*command, env=environment(**variables), timeout_s=2 * MAX_WAIT_S)
