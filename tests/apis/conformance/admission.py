"""Collects a node's audit records and spans."""

import contextlib
import json
from collections.abc import Iterator

from apis.conformance.endpoints import Node
from harness.support.mock_http import MockHandler, MockServer


@contextlib.contextmanager
def span_collector() -> Iterator[tuple[int, bytearray]]:
    """The port of an OTLP receiver, and all bytes that it has received."""
    received = bytearray()

    class Handler(MockHandler):
        def do_POST(self) -> None:
            received.extend(self.read_body())
            self.respond(200)

    with MockServer(Handler) as server:
        yield server.server_port, received


def audit_records(node: Node) -> dict[str, dict[str, object]]:
    """By trace ID."""
    file = node.server.data / "audit/audit.log"
    lines = file.read_text().split("\n")[:-1] if file.exists() else []
    return {record.get("traceId", ""): record for record in map(json.loads, lines)}
