"""A real collector and a real Jaeger, on loopback. Either can be the backend of a check."""

import abc
import contextlib
import dataclasses
import os
import urllib.parse
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from clients.support.workdir import LOGS
from harness.support.commands import spawned
from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import fetch
from harness.support.server import free_port, is_listening, wait_until
from system.traces import jaeger_build, rotel, scripted
from system.traces.scripted import Tls

WITH_JAEGER = os.environ.get("MUSTER_TEST_JAEGER") == "1"
KINDS = ("unspecified", "internal", "server", "client", "producer", "consumer")
STATUS_ERROR = 2


@contextlib.contextmanager
def _running(command: Sequence[str | Path], ports: Sequence[int]) -> Iterator[Path]:
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"{Path(command[0]).name}-{ports[0]}.log"
    # Else Jaeger sends traces of itself to the usual port.
    quiet = {"OTEL_TRACES_SAMPLER": "always_off", "SPAN_STORAGE_TYPE": "memory"}
    with log.open("w") as out, spawned(command, env=quiet, stdout=out, stderr=out):
        wait_until(lambda: all(map(is_listening, ports)), MAX_WAIT_S, log.read_text)
        yield log


@dataclasses.dataclass
class Span:
    path: str  # names from the root to here, between " > "
    parent: str
    tags: dict[str, Any]  # with those of its process

    @property
    def node(self) -> str:
        return self.tags["service.instance.id"]


@dataclasses.dataclass
class _Stored:
    id: str
    parent: str
    name: str
    tags: dict[str, Any]


def _with_paths(trace: list[_Stored]) -> list[Span]:
    by_id = {span.id: span for span in trace}

    def path(span: _Stored) -> str:
        above = by_id.get(span.parent)
        return (f"{path(above)} > " if above else "") + span.name

    return [Span(path(span), span.parent, span.tags) for span in trace]


@dataclasses.dataclass
class Backend(abc.ABC):
    """Receives OTLP on two ports, and finds the spans again."""
    grpc: int
    http: int

    @abc.abstractmethod
    def trace(self, trace_id: str) -> list[Span]:
        """Returns the spans that have arrived so far."""

    @abc.abstractmethod
    def search(self, service: str, operation: str = "") -> list[Span]:
        """Returns all spans of the traces that have such a span."""


@dataclasses.dataclass
class _Jaeger(Backend):
    query: int

    def trace(self, trace_id: str) -> list[Span]:
        return self._find(f"/{trace_id}")

    def search(self, service: str, operation: str = "") -> list[Span]:
        return self._find("?" + urllib.parse.urlencode(
            {"service": service} | ({"operation": operation} if operation else {})))

    def _find(self, target: str) -> list[Span]:
        response = fetch("GET", f"http://127.0.0.1:{self.query}/api/traces{target}")
        traces: list[Any] = [] if response.status == 404 else response.ok().json["data"]
        return [span for trace in traces for span in _with_paths([
            _Stored(each["spanID"], each["references"][0]["spanID"] if each["references"] else "",
                    each["operationName"],
                    {tag["key"]: tag["value"]
                     for tag in each["tags"] + trace["processes"][each["processID"]]["tags"]})
            for each in trace["spans"]])]


def _from_otlp(span: Any, resource: Any) -> _Stored:
    """Names the kind and the status as Jaeger's tags do."""
    tags = {each.key: getattr(each.value, each.value.WhichOneof("value"))
            for each in (*span.attributes, *resource.attributes)}
    tags["span.kind"] = KINDS[span.kind]
    if span.status.code == STATUS_ERROR:
        tags["error"] = True
    if span.status.message:
        tags["otel.status_description"] = span.status.message
    return _Stored(span.span_id.hex(), span.parent_span_id.hex(), span.name, tags)


@dataclasses.dataclass
class _Recorded(Backend):
    scripts: list[scripted.Script]

    def trace(self, trace_id: str) -> list[Span]:
        return _with_paths(self._traces(trace_id).get(trace_id, []))

    def search(self, service: str, operation: str = "") -> list[Span]:
        return [span for trace in self._traces().values()
                if any(each.tags["service.name"] == service and operation in ("", each.name)
                       for each in trace)
                for span in _with_paths(trace)]

    def _traces(self, only: str = "") -> dict[str, list[_Stored]]:
        traces: dict[str, list[_Stored]] = {}
        for sent in [each for script in self.scripts for call in list(script.calls)
                     for each in call.resources]:
            for span in (span for scope in sent.scope_spans for span in scope.spans):
                if only in ("", trace_id := span.trace_id.hex()):
                    traces.setdefault(trace_id, []).append(_from_otlp(span, sent.resource))
        return traces


def _jaeger(stack: contextlib.ExitStack, tls: Tls | None) -> Backend:
    names = ("collector.otlp.grpc", "collector.otlp.http", "query.http-server", "admin.http",
             "query.grpc-server", "collector.grpc-server", "collector.http-server")
    ports = [free_port() for _ in names]
    flags = [f"--{name}.host-port=127.0.0.1:{port}"
             for name, port in zip(names, ports, strict=True)]
    if tls:
        flags += [f"--collector.otlp.{by}.tls.{each}" for by in ("grpc", "http") for each in
                  ("enabled", f"cert={tls.certificate}", f"key={tls.key}", f"client-ca={tls.ca}")]
    stack.enter_context(_running([jaeger_build.program(), *flags], ports[:3]))
    return _Jaeger(*ports[:3])


def _rotel(grpc: int, http: int, *flags: str) -> contextlib.AbstractContextManager[Path]:
    return _running([rotel.program(), "start", f"--otlp-grpc-endpoint=127.0.0.1:{grpc}",
                     f"--otlp-http-endpoint=127.0.0.1:{http}", *flags], [grpc, http])


def collector(grpc: int, http: int) -> contextlib.AbstractContextManager[Path]:
    """Rotel. Gives its log, which has every span."""
    return _rotel(grpc, http, "--exporter=blackhole", "--debug-log=traces",
                  "--debug-log-verbosity=detailed")


@contextlib.contextmanager
def backend(tls: Tls | None = None) -> Iterator[Backend]:
    """Jaeger if MUSTER_TEST_JAEGER is 1; otherwise Rotel, which forwards to a recorder here. Rotel
    cannot receive by TLS, so with `tls` the recorders receive directly."""
    with contextlib.ExitStack() as stack:
        if WITH_JAEGER:
            yield _jaeger(stack, tls)
        elif tls:
            both = [stack.enter_context(scripted.by_grpc(tls)),
                    stack.enter_context(scripted.by_http(tls))]
            yield _Recorded(both[0].port, both[1].port, both)
        else:
            recorder = stack.enter_context(scripted.by_grpc())
            grpc, http = free_port(), free_port()
            stack.enter_context(_rotel(
                grpc, http, "--exporter=otlp", "--otlp-exporter-protocol=grpc",
                f"--otlp-exporter-endpoint=http://127.0.0.1:{recorder.port}",
                f"--otlp-exporter-request-timeout={MAX_WAIT_S}s", "--batch-timeout=20ms"))
            yield _Recorded(grpc, http, [recorder])
