"""Collects a node's audit records and spans."""

import contextlib
import http.server
import json
import threading
from collections.abc import Iterator

from apis.conformance.endpoints import (
    Node,
)


@contextlib.contextmanager
def span_collector() -> Iterator[tuple[int, bytearray]]:
    """The port of an OTLP receiver, and all bytes that it has received."""
    received = bytearray()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            received.extend(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port, received
        server.shutdown()


def audit_records(node: Node) -> dict[str, dict[str, object]]:
    """By trace ID."""
    file = node.server.data / "audit/audit.log"
    lines = file.read_text().split("\n")[:-1] if file.exists() else []
    return {record.get("traceId", ""): record for record in map(json.loads, lines)}
