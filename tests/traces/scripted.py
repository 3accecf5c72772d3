"""Receivers that answer as they are told, and read with OpenTelemetry's own messages."""

import contextlib
import dataclasses
import gzip
import http.server
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
from google.rpc import error_details_pb2, status_pb2
from grpc_status import rpc_status
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2 as otlp
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2_grpc as service


@dataclasses.dataclass(frozen=True)
class Step:
    code: int = 0  # of HTTP or gRPC; 0: taken
    wait_s: int = 0
    rejected: int = 0

    def response(self) -> Any:
        return otlp.ExportTraceServiceResponse(partial_success={"rejected_spans": self.rejected})


@dataclasses.dataclass
class Call:
    at: float
    headers: dict[str, str]
    spans: list[Any]


class Script:
    def __init__(self) -> None:
        self.port = 0
        self.steps: list[Step] = []
        self.calls: list[Call] = []

    def hear(self, headers: dict[str, str], request: Any) -> Step:
        spans = [span for resource in request.resource_spans for scope in resource.scope_spans
                 for span in scope.spans]
        self.calls.append(Call(time.monotonic(), headers, spans))
        return self.steps.pop(0) if self.steps else Step()


@contextlib.contextmanager
def by_grpc() -> Iterator[Script]:
    script = Script()

    class Receiver(service.TraceServiceServicer):
        def Export(self, request: Any, context: Any) -> Any:
            step = script.hear(dict(context.invocation_metadata()), request)
            status = status_pb2.Status(code=step.code, message="as told")
            if step.wait_s:
                status.details.add().Pack(
                    error_details_pb2.RetryInfo(retry_delay={"seconds": step.wait_s}))
            if step.code:
                context.abort_with_status(rpc_status.to_status(status))
            return step.response()

    server = grpc.server(ThreadPoolExecutor(1))
    service.add_TraceServiceServicer_to_server(Receiver(), server)
    script.port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        yield script
    finally:
        server.stop(0).wait()


@contextlib.contextmanager
def by_http() -> Iterator[Script]:
    """Wants gzip."""
    script = Script()

    class Receiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            sent = gzip.decompress(self.rfile.read(int(self.headers["Content-Length"])))
            step = script.hear(dict(self.headers), otlp.ExportTraceServiceRequest.FromString(sent))
            self.send_response_only(step.code or 200)
            if step.wait_s:
                self.send_header("Retry-After", str(step.wait_s))
            self.end_headers()
            self.wfile.write(step.response().SerializeToString())

    with http.server.HTTPServer(("127.0.0.1", 0), Receiver) as server:
        script.port = server.server_port
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield script
        finally:
            server.shutdown()
