"""Authentication, audit records, spans, metrics and rate limits of every endpoint."""

import re
import uuid

import pytest

from apis.conformance.admission import audit_records, span_collector
from apis.conformance.endpoints import (
    CONSUL_ACLS,
    DENIED,
    HOST,
    PASSWORD,
    STRICT,
    Endpoint,
    Node,
    all_endpoints,
    assert_none,
    node_with,
    receive,
)
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import fetch, log_in
from harness.support.server import wait_until

RESOURCE_EXHAUSTED = 8
AT_ONCE = 150


def names_another_kind(endpoint: Endpoint, resource: str) -> bool:
    """Whether a Nacos resource has a type that the endpoint is not about."""
    kinds = {"lock": "/lock", "config": "/cs/|Config|/ai/|/v0|Mcp|Agent|Prompt",
             "naming": "/ns/|Instance|Service|Naming"}
    return any(f":{kind}/" in resource and not re.search(paths, endpoint.path)
               for kind, paths in kinds.items())


def unrecorded(traces: dict[Endpoint, str], records: dict[str, dict[str, object]]) -> list[str]:
    """Repeated denials of a route are folded into the last one, which a stop writes at the latest.
    So a route that several listeners serve is expected once, for the last of them."""
    faults = []
    for each in {(each.method, each.path): each for each in traces}.values():
        record = records.get(traces[each], {})
        if (record.get("address"), record.get("outcome")) != (HOST, "denied") or (
                names_another_kind(each, str(record.get("resource")))):
            faults.append(f"{each}: audit record {record}")
    return faults


def scrape(node: Node) -> str:
    token = log_in(node.server, "nacos", PASSWORD)
    return fetch("GET", node.server.url("/actuator/prometheus"), token=token).text


def uncounted(endpoints: list[Endpoint], metrics: str) -> list[str]:
    counted = set()
    for line in metrics.splitlines():
        if re.match(r"(http_server_requests|muster_grpc_call)_seconds_count|muster_grpc_req", line):
            labels = dict(re.findall(r'(\w+)="([^"]*)"', line))
            counted.add((labels["method"], labels["uri"]) if "uri" in labels
                        else ("gRPC", labels.get("method") or labels["type"]))
    return [f"{each}: no metric" for each in endpoints if (each.method, each.path) not in counted]


@pytest.mark.parametrize("half", [0, 1])
def test_anonymous_calls_are_denied_and_recorded(half: int) -> None:
    """A node merges the records of more than 1,000 kinds of denials, and there are more routes."""
    guarded = [each for each in all_endpoints() if each.needs_credentials][half::2]
    traces = {each: uuid.uuid4().hex for each in guarded}
    with span_collector() as (port, spans), node_with({
            **STRICT, "otel.exporter.otlp.endpoint": f"http://127.0.0.1:{port}/v1/traces",
            "otel.exporter.otlp.protocol": "http/protobuf", "otel.bsp.schedule.delay": 50,
            "otel.bsp.max.queue.size": 20000}) as node:
        faults = []
        for each in guarded:
            response = node.call(each, {"traceparent": f"00-{traces[each]}-00f067aa0ba902b7-01"})
            if response.code not in DENIED:
                faults.append(f"{each}: {response}")
        assert_none(faults)

        def without_span() -> list[str]:
            return [str(each) for each in guarded if bytes.fromhex(traces[each]) not in spans]

        wait_until(lambda: not without_span(), MAX_WAIT_S,
                   lambda: f"spans of {without_span()[:30]}", pause_s=0.2)
        assert_none(uncounted(guarded, scrape(node)))
        assert node.server.stop(MAX_WAIT_S) == 0
        assert_none(unrecorded(traces, audit_records(node)))


def not_limited(node: Node, endpoints: list[Endpoint], first: Endpoint) -> list[Endpoint]:
    """`first` uses up the allowance. All requests are sent before a response is read, because
    rejections are delayed. Without a query, an admitted long poll does not wait."""
    links = [(each, node.send(each, {}, query="")) for each in [first, *endpoints]]
    texts = [(each, receive(link).text) for each, link in links]
    return [each for each, text in texts[1:] if "over limit" not in text]


def test_one_address_is_limited_everywhere() -> None:
    limited = [each for each in all_endpoints() if each.has("rate-limited")]
    with node_with({"limits.requests-per-address": 1, "security.initial-admin-password": PASSWORD,
                    "core.auth.enabled": "true", "core.auth.admin.enabled": "true",
                    "core.auth.console.enabled": "true", **CONSUL_ACLS}) as node:
        pending = [each for each in limited if each.is_http]

        def all_were_rejected() -> bool:
            # One request per second is admitted, so some have to be sent again.
            batch = pending[:AT_ONCE]
            pending[:AT_ONCE] = not_limited(node, batch, first=limited[0])
            return not pending

        wait_until(all_were_rejected, 2 * MAX_WAIT_S, lambda: f"limits of {pending[:30]}")
        for each in limited:
            if each.listener != "sdk" and not each.is_http:
                wait_until(lambda each=each: any(
                    response.code == RESOURCE_EXHAUSTED
                    for response in node.call_grpc(each, {}, times=3)), MAX_WAIT_S, f"{each}")
        message = next(each for each in limited if each.listener == "sdk")
        wait_until(lambda: any("over limit" in response.text
                               for response in node.call_message(message, {}, times=2)),
                   MAX_WAIT_S, f"{message}")
        probes = [each for each in all_endpoints()
                  if each.has("check-target") and not each.has("rate-limited")]
        assert len(probes) > 20 and not_limited(node, probes, first=limited[0]) == probes
