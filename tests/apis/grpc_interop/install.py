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


def java_class(name: str, source: Path) -> Path:
    """Returns a folder with the compiled class and the libraries of the pom.xml beside it."""
    pom = source.with_name("pom.xml")

    def install(to: Path) -> None:
        # Maven leaves files beside what it reads.
        shutil.copy(pom, to)
        packages.maven(to, "dependency:copy-dependencies", f"-DoutputDirectory={to}/lib")
        packages.run(["javac", "-cp", f"{to}/lib/*", "-d", to / "classes", source], to)

    return packages.once(name, [pom, source], install)


def java_calls() -> Path:
    return java_class("grpc-java", SOURCES / "java/Calls.java")
