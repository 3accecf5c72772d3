"""Requests that are part of a trace."""

import dataclasses
import secrets

from clients.support.accounts import RefusedError
from harness.support.http_client import fetch
from harness.support.server import Server

# Only what a test asks for is traced.
ON_DEMAND = {"otel.traces.sampler": "parentbased_always_off", "otel.bsp.schedule.delay": "20"}
PARENT = "00f067aa0ba902b7"


@dataclasses.dataclass
class Trace:
    id: str = dataclasses.field(default_factory=lambda: "1" + secrets.token_hex(16)[1:])

    @property
    def headers(self) -> dict[str, str]:
        return {"traceparent": f"00-{self.id}-{PARENT}-01"}


def traced(url: str, method: str = "GET", **parameters: object) -> Trace:
    trace = Trace()
    response = fetch(method, url, query=parameters, headers=trace.headers)
    if response.status >= 300:
        raise RefusedError(response.status, response.text)
    header = response.headers["traceparent"] or ""
    assert header.startswith(f"00-{trace.id}-") and PARENT not in header, header
    return trace


def one_span(node: Server) -> Trace:
    return traced(node.url("/v1/console/server/state"))
