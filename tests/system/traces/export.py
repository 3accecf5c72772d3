"""Nodes that export spans, and what they report about it."""

import re

from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import fetch
from harness.support.server import Server
from system.traces.callers import ON_DEMAND

GRPC, HTTP = "grpc", "http/protobuf"


def exporting(protocol: str, port: int, scheme: str = "http", **more: str) -> Server:
    variables = {"ENDPOINT": f"{scheme}://127.0.0.1:{port}", "PROTOCOL": protocol, **more}
    return Server(name="traces", settings=ON_DEMAND, ready_s=MAX_WAIT_S,
                  env={f"OTEL_EXPORTER_OTLP_{name}": value for name, value in variables.items()})


def counts(node: Server) -> dict[str, int]:
    text = fetch("GET", node.url("/actuator/prometheus")).ok().text
    found = re.findall(r'^muster_otel_\w+(?:\{reason="(\w+)"\})? (\d+)', text, re.M)
    return {reason or "exported": int(count) for reason, count in found if count != "0"}


def complains(node: Server) -> None:
    node.wait_for_log("cannot export traces")
