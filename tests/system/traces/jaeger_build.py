"""Compiles Jaeger. No package has a version that accepts OTLP."""

from pathlib import Path

from clients.support import packages

PACKAGE, VERSION = "github.com/jaegertracing/jaeger/cmd/all-in-one", "v1.76.0"


def program() -> Path:
    def install(to: Path) -> None:
        # `go install` refuses a module that replaces another. Without optimization, the build
        # ends sooner.
        for step in (["mod", "init", "traces"], ["get", f"{PACKAGE}@{VERSION}"],
                     ["build", "-mod=mod", "-trimpath", "-gcflags=all=-N -l -dwarf=false",
                      "-ldflags=-s -w", "-o", "jaeger", PACKAGE]):
            packages.run(["go", *step], to)

    return packages.once("jaeger", [PACKAGE, VERSION], install) / "jaeger"
