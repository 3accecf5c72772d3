"""Follows the guides of deploy/examples with the real programs."""

import contextlib
import itertools
import shlex
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from clients.support import examples, jvm
from harness.manual.commands import SHELL_LANGUAGES, Command, runnable_commands
from harness.manual.machines import Workstation, can_create_machines
from harness.manual.pages import Page, read
from harness.manual.terminal import TRANSCRIPTS, Terminal
from harness.manual.test_commands import SecuredCluster
from harness.support.server import ROOT
from harness.support.source_files import source_files

HERE = Path(__file__).parent
GUIDES = ROOT / "deploy/docs/guides/connect"
NAMES = sorted({path.stem for path in (*GUIDES.iterdir(), *examples.EXAMPLES.iterdir())}
               - {"README"})
STAND_INS = (HERE / "stand_ins.sh").read_text()
BUILDERS = {"go": examples.go, "python": examples.python_venv}
APPLICATIONS = [*BUILDERS, *(pytest.param(pom.parent.name, marks=pytest.mark.long)
                             for pom in sorted(examples.EXAMPLES.glob("*/pom.xml")))]


def guide(name: str) -> Page:
    return read(GUIDES / f"{name}.md")


def shell(*lines: str, host: str = "") -> list[Command]:
    return [Command(0, line, None, host) for line in lines]


def provide_application(name: str) -> list[Command]:
    built = BUILDERS[name]() if name in BUILDERS else examples.java(name)
    flags = " ".join([*jvm.SHORT_RUN, *(f"-D{key}={ms}" for key, ms in jvm.NACOS_TIMEOUTS.items())])
    # The virtual environment is shared, so pip must only confirm that nothing is missing.
    return shell(STAND_INS, f"export BUILT={shlex.quote(str(built))} PIP_NO_INDEX=1 PIP_DRY_RUN=1 "
                 f'JAVA_TOOL_OPTIONS="{flags} -Duser.home=$HOME -Djava.io.tmpdir=$HOME"',
                 # The terminal's own PATH has only the system's Java, which can be too old.
                 f"export PATH={shlex.quote(str(jvm.jdk()))}/bin:$PATH")


def provide_proxies() -> Iterator[Command]:
    root = shlex.quote(str(examples.proxies()))
    for host in ("10.0.0.4", "10.0.0.5"):
        yield from shell(f"tar -cC {root} usr/sbin usr/lib | ssh root@{host} tar -xC /")
        yield from shell(STAND_INS, host=host)


def commands_outside(page: Page, *titles: str) -> list[Command]:
    headings = [number for number, line in page.prose.items() if line.startswith("## ")]
    skipped = [range(start, end) for start, end in itertools.pairwise([*headings, len(page.lines)])
               if page.prose[start].endswith(titles)]
    assert len(skipped) == len(titles), f"{page.path} lacks one of {titles}"
    return [command for command in runnable_commands(page)
            if not any(command.line in section for section in skipped)]


@contextlib.contextmanager
def logs_on_failure(home: Path) -> Iterator[None]:
    try:
        yield
    except AssertionError:
        for log in home.rglob("*.log"):
            shutil.copy(log, TRANSCRIPTS / f"{log.parent.name}-{log.name}")
        raise


@pytest.fixture(scope="module")
def machines() -> None:
    if not can_create_machines():
        pytest.skip("the guides need root, namespaces and overlay mounts")


@pytest.fixture(scope="module")
def secured(machines: None) -> Iterator[SecuredCluster]:
    with SecuredCluster() as cluster:
        yield cluster


@pytest.mark.parametrize("name", NAMES)
def test_code_blocks_are_excerpts(name: str) -> None:
    def unindented(lines: list[str]) -> str:
        return "\n".join(["", *map(str.strip, lines), ""])

    sources = [unindented((ROOT / path).read_text().splitlines()) for path in source_files(ROOT)
               if path.startswith(f"deploy/examples/{name}/")]
    blocks = [block for block in guide(name).blocks if block.language not in SHELL_LANGUAGES]
    assert blocks
    for block in blocks:
        assert any(unindented(block.lines) in source for source in sources), (
            f"{name}.md:{block.line}: no file of the example has these lines")


@pytest.mark.parametrize("name", APPLICATIONS)
def test_without_authentication(name: str, machines: None, tmp_path: Path) -> None:
    with (Workstation() as workstation, logs_on_failure(tmp_path),
          Terminal(f"local-{name}", tmp_path, workstation.inside) as terminal):
        terminal.run([
            *shell("musterd --bind 127.0.0.1 --consul.enabled=true --apollo.enabled=true "
                   "--apollo.admin-token=change-me > musterd.log 2>&1 &",
                   "sleep 1", "curl 127.0.0.1:8848/health/ready"),
            *(shell("export MUSTER_TOKEN=change-me") if name == "apollo" else []),
            *provide_application(name),
            *commands_outside(guide(name), "Set the addresses and credentials", "Clean up")])


@pytest.mark.parametrize("name", APPLICATIONS)
def test_with_tls_and_credentials(name: str, secured: SecuredCluster) -> None:
    secured.set_up()
    with logs_on_failure(secured.home):
        secured.follow(f"connect-{name}",
                       [*provide_application(name), *runnable_commands(guide(name))])


def test_resolvers(secured: SecuredCluster) -> None:
    secured.follow("connect-dns", [*provide_proxies(), *runnable_commands(guide("dns"))])


def test_load_balancers(secured: SecuredCluster) -> None:
    secured.follow("connect-load-balancer", [
        *provide_proxies(), *runnable_commands(guide("load-balancer")),
        *provide_application("go"), *runnable_commands(read(HERE / "behind_proxies.md"))])
    secured.is_intact = False  # The guide has changed the nodes' settings.
