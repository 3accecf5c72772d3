"""A real Jaeger and a real collector, on loopback."""

import contextlib
import dataclasses
import json
import os
import socket
import subprocess
import sysconfig
import tempfile
import urllib.error
import urllib.request
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from support import golang
from support.consul_door import PATIENCE_S
from support.server import ROOT, PortFamily, wait_until

JAEGER, VERSION = "github.com/jaegertracing/jaeger/cmd/all-in-one", "v1.76.0"
LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))


def _jaeger_program() -> Path:
    """Built once for all clones: that takes minutes."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    program = cache / "muster" / f"jaeger-{VERSION}" / "jaeger"
    if not program.exists():
        # `go install` refuses a module that replaces another. Unoptimised it is there sooner.
        with tempfile.TemporaryDirectory() as folder:
            for step in (["mod", "init", "traces"], ["get", f"{JAEGER}@{VERSION}"],
                         ["build", "-mod=mod", "-trimpath", "-gcflags=all=-N -l", "-ldflags=-s -w",
                          "-o", str(program), JAEGER]):
                subprocess.run([golang.program(), *step], cwd=folder, check=True)
    return program


def free_port(stack: contextlib.ExitStack) -> int:
    family = PortFamily()
    stack.callback(family.release)
    return family.port


def _is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def _running(command: Sequence[str | Path], ports: Sequence[int]) -> Iterator[Path]:
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"{Path(command[0]).name}-{ports[0]}.log"
    # Else Jaeger sends traces of itself to the usual port.
    quiet = {"OTEL_TRACES_SAMPLER": "always_off", "SPAN_STORAGE_TYPE": "memory"}
    with log.open("w") as out, subprocess.Popen(command, env=quiet, stdout=out, stderr=out) as one:
        try:
            wait_until(lambda: all(map(_is_open, ports)), PATIENCE_S, log.read_text)
            yield log
        finally:
            one.kill()


@dataclasses.dataclass
class Span:
    path: str  # names from the root to here, between " > "
    parent: str
    tags: dict[str, Any]  # with those of its process

    @property
    def node(self) -> str:
        return self.tags["service.instance.id"]


def _spans(trace: dict[str, Any]) -> list[Span]:
    by_id = {span["spanID"]: span for span in trace["spans"]}

    def parent(span: dict[str, Any]) -> str:
        return span["references"][0]["spanID"] if span["references"] else ""

    def path(span: dict[str, Any]) -> str:
        above = by_id.get(parent(span))
        return (f"{path(above)} > " if above else "") + span["operationName"]

    return [Span(path(span), parent(span),
                 {tag["key"]: tag["value"]
                  for tag in span["tags"] + trace["processes"][span["processID"]]["tags"]})
            for span in trace["spans"]]


@dataclasses.dataclass
class Jaeger:
    grpc: int
    http: int
    query: int

    def find(self, target: str) -> list[Span]:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.query}/api/traces{target}",
                                        timeout=PATIENCE_S) as answer:
                return [span for trace in json.load(answer)["data"] for span in _spans(trace)]
        except urllib.error.HTTPError as refusal:
            assert refusal.code == 404, refusal
            return []


@contextlib.contextmanager
def jaeger(*more: str) -> Iterator[Jaeger]:
    names = ("collector.otlp.grpc", "collector.otlp.http", "query.http-server", "admin.http",
             "query.grpc-server", "collector.grpc-server", "collector.http-server")
    with contextlib.ExitStack() as stack:
        ports = [free_port(stack) for _ in names]
        places = [f"--{name}.host-port=127.0.0.1:{port}"
                  for name, port in zip(names, ports, strict=True)]
        stack.enter_context(_running([_jaeger_program(), *places, *more], ports[:3]))
        yield Jaeger(*ports[:3])


def collector(grpc: int, http: int) -> contextlib.AbstractContextManager[Path]:
    """Rotel. Gives its log, which has every span."""
    program = Path(sysconfig.get_path("platlib")) / "rotel/rotel-agent"
    return _running([program, "start", f"--otlp-grpc-endpoint=127.0.0.1:{grpc}",
                     f"--otlp-http-endpoint=127.0.0.1:{http}", "--exporter=blackhole",
                     "--debug-log=traces", "--debug-log-verbosity=detailed"], [grpc, http])
