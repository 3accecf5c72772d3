"""Builds the applications of deploy/examples."""

import shutil
from pathlib import Path

from . import jvm, packages
from .install import ROOT, SOURCES

EXAMPLES = ROOT / "deploy/examples"
PYTHON_REQUIREMENTS = SOURCES / "python_grpc/requirements.txt"


def java_projects() -> Path:
    """Builds copies, as a user would. One Maven run for all of them saves three starts."""
    poms = sorted(EXAMPLES.glob("*/pom.xml"))

    def install(to: Path) -> None:
        for pom in poms:
            shutil.copytree(pom.parent / "src", to / pom.parent.name / "src")
            shutil.copy(pom, to / pom.parent.name)
        modules = "".join(f"<module>{pom.parent.name}</module>" for pom in poms)
        (to / "pom.xml").write_text(
            "<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId>"
            "<artifactId>all</artifactId><version>1</version><packaging>pom</packaging>"
            f"<modules>{modules}</modules></project>")
        packages.maven(to, "package", "-DoutputDirectory=target/lib",
                       "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies")

    sources = filter(Path.is_file, EXAMPLES.glob("*/src/**/*"))
    return packages.once("java-examples", [*poms, *sources], install)


def java(example: str) -> Path:
    """Returns Maven's `target` folder, which `jvm.command` accepts."""
    return java_projects() / example / "target"


def java_adapter(example: str, folder: Path) -> Path:
    """Compiles the test code in `folder` for `jvm.command`. It gets the example's classes and
    libraries, but not its settings."""
    built = java(example)
    sources = [*folder.glob("*.java"), *SOURCES.glob("apps/shared/*.java")]

    def install(to: Path) -> None:
        (to / "lib").symlink_to(built / "lib")
        shutil.copytree(built / "classes/example", to / "classes/example")
        packages.run(["javac", *(f"-J{flag}" for flag in jvm.SHORT_RUN), "-proc:none",
                      "-cp", jvm.class_path(to), "-d", "classes", *sources], to)

    return packages.once(f"adapter-{example}", [str(built), *sources], install)


def go() -> Path:
    return packages.go_program("go-example", EXAMPLES / "go")


def python_venv() -> Path:
    """The example shares it with the adapter of the same SDK."""
    return packages.venv("nacos-python-grpc", PYTHON_REQUIREMENTS)


def proxies() -> Path:
    """Returns the root folder of HAProxy, nginx and Unbound."""
    return packages.debian(SOURCES / "examples/packages.txt", ROOT / "build/clients/proxies")
