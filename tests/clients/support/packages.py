"""Installs and compiles third-party programs into the user's cache directory.

Each result is keyed by its inputs, so all clones share it. A step of the runner calls these
functions with the network; when a suite calls them again, they only return the folder.
"""

import contextlib
import fcntl
import hashlib
import inspect
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from harness.support.server import ROOT

from . import jvm

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "muster/clients"


def run(command: Sequence[str | Path], cwd: Path, env: Mapping[str, str] | None = None) -> None:
    done = subprocess.run(command, cwd=cwd, env=env, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        raise RuntimeError(f"{' '.join(map(str, command))} failed:\n{done.stdout[-4000:]}")


@contextlib.contextmanager
def _locked(name: str) -> Iterator[None]:
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def once(name: str, inputs: Iterable[Path | str], install: Callable[[Path], object]) -> Path:
    """Returns the folder that install(folder) has filled. The function is called again only
    when its own source or an input changes; an input is a file or a text such as a version."""
    parts = [each.name.encode() + each.read_bytes() if isinstance(each, Path) else each.encode()
             for each in (*inputs, inspect.getsource(install))]
    key = hashlib.sha256(b"\0".join(sorted(parts))).hexdigest()[:16]
    folder = CACHE / f"{name}-{key}"
    stamp = folder / "installed"
    if not stamp.exists():
        with _locked(name):
            if not stamp.exists():
                shutil.rmtree(folder, ignore_errors=True)
                folder.mkdir()
                install(folder)
                stamp.touch()
    return folder


def maven(cwd: Path, *arguments: str) -> None:
    """Runs one Maven at a time, because each keeps a core busy, and they share downloads."""
    options = " ".join([*jvm.SHORT_RUN, os.environ.get("MAVEN_OPTS", "")])
    with _locked("maven"):
        run(["mvn", "-q", "-B", *arguments], cwd, {**os.environ, "MAVEN_OPTS": options})


def java_project(name: str, sources: Path, *shared: Path) -> Path:
    """Compiles a Maven project that also reads the `shared` files. Each of its modules gets a
    folder for `jvm.command`."""
    def install(to: Path) -> None:
        maven(sources, f"-Dmuster.build={to}", "process-classes")

    files = [each for each in sources.rglob("*")
             if each.suffix in (".xml", ".java") or "META-INF" in each.parts]
    return once(name, [*filter(Path.is_file, files), *shared], install)


def go_build(cwd: Path, *arguments: str | Path) -> None:
    """Runs one build at a time, with the same flags, so that each finds the standard library and
    gRPC already compiled in Go's cache. Without inlining (-l), it takes a fifth less time."""
    with _locked("go-build"):
        run(["go", "build", "-buildvcs=false", "-gcflags=all=-dwarf=false -l",
             "-ldflags=-s -w", *arguments], cwd,
            {**os.environ, "CGO_ENABLED": "0", "GOGC": "400"})


def go_program(name: str, sources: Path, package: str = ".") -> Path:
    def install(to: Path) -> None:
        go_build(sources, "-o", to / name, package)

    own = sources.glob("*.go") if package == "." else []
    return once(name, [sources / "go.mod", sources / "go.sum", package, *own], install) / name


def node_modules(name: str, sources: Path, *more: Path) -> Path:
    """Installs the package-lock.json of `sources`; `more` is copied beside the result."""
    inputs = [sources / "package.json", sources / "package-lock.json", *more]

    def install(to: Path) -> None:
        for each in inputs:
            shutil.copy(each, to)
        run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], to)

    return once(name, inputs, install) / "node_modules"


def venv(name: str, requirements: Path, python: str = sys.executable) -> Path:
    """Returns a virtual environment with exactly the listed packages."""
    base = str(Path(python).resolve())

    def install(to: Path) -> None:
        run([base, "-m", "venv", to], to)
        run([to / "bin/pip", "install", "-q", "--no-deps", "-r", requirements], to)

    return once(name, [requirements, base], install)


def debian(packages: Path, folder: Path) -> Path:
    """Provides the listed Debian packages, unpacked, in `folder`. The folder's name is part of the
    cache key."""
    run(["bash", "-ec", '. tools/lib/common.sh; . tools/lib/packages.sh; unpack_packages "$@"',
         "-", packages, folder], ROOT)
    return folder


def conda_program(name: str, version: str) -> Path | None:
    """Finds a program in the variable NAME, on the PATH, or else in conda-forge. Returns None if
    that takes micromamba and there is none."""
    def install(to: Path) -> None:
        run(["micromamba", "create", "-y", "-p", to / "prefix", "--override-channels",
             "-c", "conda-forge", f"{name}={version}"], to)

    if found := os.environ.get(name.upper()) or shutil.which(name):
        return Path(found).absolute()
    if not shutil.which("micromamba"):
        return None
    return once(name, [version], install) / "prefix/bin" / name
