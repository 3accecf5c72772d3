"""Installs the third-party gRPC clients."""

import shutil
from pathlib import Path

from clients.support import packages

SOURCES = Path(__file__).parent


def go_client() -> Path:
    """Returns gRPC's own client for interoperability tests."""
    return packages.go_program("grpc-client", SOURCES / "go",
                               "google.golang.org/grpc/interop/client")


def grpcurl() -> Path:
    return packages.go_program("grpcurl", SOURCES / "go",
                               "github.com/fullstorydev/grpcurl/cmd/grpcurl")


def java_calls() -> Path:
    """Returns the folder with the class Calls and its libraries."""
    sources = SOURCES / "java"

    def install(to: Path) -> None:
        # Maven leaves files beside what it reads.
        shutil.copy(sources / "pom.xml", to)
        packages.maven(to, "dependency:copy-dependencies", f"-DoutputDirectory={to}/lib")
        packages.run(["javac", "-cp", f"{to}/lib/*", "-d", to / "classes", sources / "Calls.java"],
                     to)

    return packages.once("grpc-java", [sources / "pom.xml", sources / "Calls.java"], install)
