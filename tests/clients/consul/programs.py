"""Installs Consul's clients into build/clients, once, and runs them."""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from clients.harness.adapter import Adapter
from clients.harness.install import BUILD, INSTALLERS, ROOT, once, run
from support import golang
from support.server import PortFamily

HERE = Path(__file__).resolve().parent
LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))
LIBRARIES = "usr/lib/x86_64-linux-gnu"


def go_program(name: str, package: str) -> Path:
    sources = HERE / "go"
    return once(name, sources.iterdir(), lambda to: run(
        [golang.program(), "build", "-o", to / name, package], sources)) / name


def go_adapter() -> Path:
    return go_program("consul-api", ".")


def consul_template() -> Path:
    return go_program("consul-template", "github.com/hashicorp/consul-template")


def venv(requirements: str) -> Path:
    """The folder of its programs."""
    wanted = HERE / requirements

    def install(to: Path) -> None:
        # The system's Python: Patroni runs as a user who may not read one in a home folder.
        run([shutil.which("python3", path=os.defpath) or sys.executable, "-m", "venv", to], to)
        run([to / "bin/pip", "install", "-q", "--no-deps", "-r", wanted], to)

    return once(f"consul-{wanted.stem}", [wanted], install) / "bin"


def node_modules() -> Path:
    inputs = list((HERE / "node").glob("package*.json"))

    def install(to: Path) -> None:
        for each in inputs:
            shutil.copy(each, to)
        run(["npm", "ci", "--no-audit", "--no-fund"], to)

    return once("consul-node", inputs, install) / "node_modules"


def spring_class_path() -> str:
    sources = HERE / "spring"
    home = once("consul-spring", [sources / "pom.xml", *sources.rglob("*.java")], lambda to: run(
        ["mvn", "-q", "-B", f"-Dmuster.build={to}", "compile", "dependency:copy-dependencies"],
        sources))
    return f"{home}/classes:{home}/dependency/*"


def unpacked(packages: str) -> Path:
    """The root below which Debian's packages of that list lie."""
    folder = BUILD / f"consul-{Path(packages).stem}"
    run(["bash", "-ec", '. tools/lib/common.sh; . tools/lib/packages.sh; unpack_packages "$@"',
         "-", HERE / packages, folder], ROOT)
    return folder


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
    with (scratch() as folder,
          contextlib.closing(Adapter(sdk, command, address, folder / "work")) as started):
        yield started


def environment(**more: object) -> dict[str, str]:
    """Without the user's own servers, proxies and tokens."""
    return {"PATH": os.environ["PATH"], **{name: str(value) for name, value in more.items()}}


@contextlib.contextmanager
def running(name: str, *command: str | Path, **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    """Killed at the end of the block; a failure within it names the log."""
    path = LOGS / f"client-{name}.log"
    options.setdefault("env", environment())
    with path.open("wb") as log, subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options) as process:
        try:
            yield process
        except AssertionError as problem:
            problem.args = (f"{problem}; see {path}",)
            raise
        finally:
            process.kill()
