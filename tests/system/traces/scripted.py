"""Receivers that follow a script, and read with OpenTelemetry's own messages."""

import contextlib
import dataclasses
import gzip
import ssl
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
from google.rpc import error_details_pb2, status_pb2
from grpc_status import rpc_status
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2 as otlp
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2_grpc as service

from harness.support.mock_http import MockHandler, MockServer


@dataclasses.dataclass(frozen=True)
class Step:
    code: int = 0  # of HTTP or gRPC; 0: taken
    wait_s: int = 0
    rejected: int = 0
    headers: tuple[tuple[str, str], ...] = ()  # only for HTTP

    def response(self) -> Any:
        return otlp.ExportTraceServiceResponse(partial_success={"rejected_spans": self.rejected})


@dataclasses.dataclass(frozen=True)
class Tls:
    """The files of a receiver that requires client certificates of its own CA."""
    ca: str
    certificate: str
    key: str


@dataclasses.dataclass
class Call:
    at: float
    headers: dict[str, str]
    resources: list[Any]

    @property
    def spans(self) -> list[Any]:
        return [span for resource in self.resources for scope in resource.scope_spans
                for span in scope.spans]


class Script:
    def __init__(self) -> None:
        self.port = 0
        self.steps: list[Step] = []
        self.calls: list[Call] = []
        # A header, its value, and the code with which other requests are refused.
        self.demand: tuple[str, str, int] | None = None

    def hear(self, headers: dict[str, str], request: Any) -> Step:
        if self.demand and headers.get(self.demand[0]) != self.demand[1]:
            return Step(self.demand[2])
        self.calls.append(Call(time.monotonic(), headers, list(request.resource_spans)))
        return self.steps.pop(0) if self.steps else Step()


@contextlib.contextmanager
def by_grpc(tls: Tls | None = None) -> Iterator[Script]:
    script = Script()

    class Receiver(service.TraceServiceServicer):
        def Export(self, request: Any, context: Any) -> Any:
            step = script.hear(dict(context.invocation_metadata()), request)
            status = status_pb2.Status(code=step.code, message="scripted")
            if step.wait_s:
                status.details.add().Pack(
                    error_details_pb2.RetryInfo(retry_delay={"seconds": step.wait_s}))
            if step.code:
                context.abort_with_status(rpc_status.to_status(status))
            return step.response()

    server = grpc.server(ThreadPoolExecutor(1))
    service.add_TraceServiceServicer_to_server(Receiver(), server)
    if tls:
        ca, certificate, key = (Path(each).read_bytes() for each in dataclasses.astuple(tls))
        script.port = server.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials(
            [(key, certificate)], ca, require_client_auth=True))
    else:
        script.port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        yield script
    finally:
        server.stop(0).wait()


@contextlib.contextmanager
def by_http(tls: Tls | None = None, gzipped: bool = False,
            host: str = "127.0.0.1") -> Iterator[Script]:
    script = Script()

    class Receiver(MockHandler):
        def do_POST(self) -> None:
            sent = gzip.decompress(self.read_body()) if gzipped else self.read_body()
            step = script.hear(dict(self.headers), otlp.ExportTraceServiceRequest.FromString(sent))
            self.send_response_only(step.code or 200)
            if step.wait_s:
                self.send_header("Retry-After", str(step.wait_s))
            for name, value in step.headers:
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(step.response().SerializeToString())

    context = None
    if tls:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tls.ca)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(tls.certificate, tls.key)
    with MockServer(Receiver, host, context) as server:
        script.port = server.port
        yield script
