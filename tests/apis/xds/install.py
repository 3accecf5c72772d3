"""Installs gRPC's xDS clients for Go and Java."""

from pathlib import Path

from apis.grpc_interop.install import java_class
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
    return java_class("xds-java", SOURCES / "java/Client.java")
