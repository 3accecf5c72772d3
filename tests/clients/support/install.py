"""Installs each SDK, once, and says how its adapter is started."""

import os
import shutil
from pathlib import Path

from . import jvm, packages

ROOT = Path(__file__).resolve().parents[3]
SOURCES = ROOT / "tests/clients"


def _java_tls():
    """The SDK's own names of what it proves itself with; a bare path would be one of its jar."""
    papers = os.environ.get("MUSTER_TEST_TLS")
    if not papers:
        return {}
    values = {"enable": "true", "mutualAuth": "true",
              "trustCollectionChainPath": f"file:{papers}/ca.crt",
              "certChainFile": f"file:{papers}/client.crt",
              "certPrivateKey": f"file:{papers}/client.key"}
    return {f"nacos.remote.client.rpc.tls.{name}": value for name, value in values.items()}


def old_java_home(version: str, compiled: Path) -> Path:
    """The JVM links lazily, so the adapter runs with older jars until it needs a newer method."""
    pom = SOURCES / "java_old/pom.xml"

    def install(to: Path) -> None:
        packages.maven(pom.parent, f"-Dmuster.build={to}", f"-Dnacos.version={version}",
                       "dependency:copy-dependencies")
        shutil.copytree(compiled / "classes", to / "classes")

    return packages.once(f"nacos-java-{version}", [pom, str(compiled)], install)


def _java(line, old_version=None):
    home = packages.java_project("nacos-java", SOURCES / "java") / f"nacos{line}"
    if old_version:
        home = old_java_home(old_version, home)

    def command(workdir):
        timeouts = {} if os.environ.get("MUSTER_TEST_DEFAULT_TIMEOUTS") else jvm.NACOS_TIMEOUTS
        return jvm.command(home, "muster.clients.Adapter", workdir, timeouts | _java_tls())
    return command


def _go():
    program = packages.go_program("nacos-go", SOURCES / "go")
    return lambda workdir: [str(program)]


def _python(flavour):
    sources = SOURCES / f"python_{flavour}"
    venv = packages.venv(f"nacos-python-{flavour}", sources / "requirements.txt")
    return lambda workdir: [str(venv / "bin/python"), str(sources / "adapter.py")]


def _node():
    sources = SOURCES / "node"
    modules = packages.node_modules("nacos-node", sources)
    return lambda workdir: ["env", f"NODE_PATH={modules}", "node", str(sources / "adapter.js")]


INSTALLERS = {
    "java3": lambda: _java(3),
    "java2": lambda: _java(2),
    "java2.2": lambda: _java(2, "2.2.1"),
    "java1.4": lambda: _java(2, "1.4.1"),
    "go": _go,
    "python-grpc": lambda: _python("grpc"),
    "python-http": lambda: _python("http"),
    "node": _node,
}
