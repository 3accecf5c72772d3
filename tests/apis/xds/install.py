"""Installs gRPC's xDS clients for Go and Java."""

import shutil
from pathlib import Path

from clients.support import packages

SOURCES = Path(__file__).parent
# Building in this module shares its pinned versions, downloads and compiled packages.
GO_MODULE = SOURCES.parent / "grpc_interop/go"


def go_client() -> Path:
    source = SOURCES / "go/main.go"

    def install(to: Path) -> None:
        packages.go_build(GO_MODULE, "-o", to / "client", source)

    inputs = [GO_MODULE / "go.mod", GO_MODULE / "go.sum", source]
    return packages.once("xds-go", inputs, install) / "client"


def java_client() -> Path:
    """Returns the folder with the class Client and its libraries."""
    pom, source = SOURCES / "java/pom.xml", SOURCES / "java/Client.java"

    def install(to: Path) -> None:
        # Maven leaves files beside what it reads.
        shutil.copy(pom, to)
        packages.maven(to, "dependency:copy-dependencies", f"-DoutputDirectory={to}/lib")
        packages.run(["javac", "-cp", f"{to}/lib/*", "-d", to / "classes", source], to)

    return packages.once("xds-java", [pom, source], install)
