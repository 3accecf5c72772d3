"""How spans get to a receiver, and what happens if they do not."""

import contextlib
import select
import socket
from functools import partial

from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import free_port, wait_until
from system.traces import scripted
from system.traces.callers import PARENT, one_span
from system.traces.export import GRPC, HTTP, complains, counts, exporting
from system.traces.receivers import collector
from system.traces.scripted import Step


def test_a_late_collector_receives_all_spans(stack: contextlib.ExitStack) -> None:
    ports = {GRPC: free_port(), HTTP: free_port()}
    nodes = [stack.enter_context(exporting(*each, COMPRESSION="gzip"))
             for each in ports.items()]
    traces = [one_span(node) for node in nodes]
    for node in nodes:
        complains(node)
    log = stack.enter_context(collector(*ports.values()))
    wait_until(lambda: all(each.id in log.read_text() for each in traces), MAX_WAIT_S,
               log.read_text)
    for node in nodes:
        becomes(partial(counts, node), {"exported": 1})


def _follows(protocol: str, script: scripted.Script, passing: list[Step],
             final: list[Step]) -> None:
    with exporting(protocol, script.port, COMPRESSION="gzip",
                   HEADERS="Authorization=Bearer%20s3cret, bad name=1") as node:
        script.steps = list(passing)
        trace = one_span(node)
        becomes(partial(counts, node), {"exported": 1})
        same([[(span.trace_id.hex(), span.parent_span_id.hex()) for span in call.spans]
              for call in script.calls], [[(trace.id, PARENT)]] * (len(passing) + 1))
        assert script.calls[1].at - script.calls[0].at >= passing[0].wait_s
        same(script.calls[0].headers["authorization"], "Bearer s3cret")
        for number, step in enumerate([*final, Step(rejected=1)], 1):
            script.steps = [step]
            one_span(node)
            becomes(partial(counts, node), {"exported": 1, "rejected": number})
        assert "a header is ignored" in node.log_text() and "s3cret" not in node.log_text()
        same(node.stop(MAX_WAIT_S), 0)


def test_http_export_follows_the_retry_rules() -> None:
    with scripted.by_http(gzipped=True) as script:
        _follows(HTTP, script, [Step(429, wait_s=1), Step(503)], [Step(400), Step(500)])


def test_grpc_export_follows_the_retry_rules() -> None:
    invalid, exhausted, unavailable = 3, 8, 14
    with scripted.by_grpc() as script:
        _follows(GRPC, script, [Step(exhausted, wait_s=1), Step(unavailable)],
                 [Step(invalid), Step(exhausted)])


def test_a_silent_receiver_holds_nothing_up() -> None:
    for protocol in (GRPC, HTTP):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            node = exporting(protocol, silent.getsockname()[1], TIMEOUT="3600000")
            node.env |= {"OTEL_BSP_MAX_QUEUE_SIZE": "10", "OTEL_BSP_EXPORT_TIMEOUT": "3600000"}
            with node:
                one_span(node)
                # The exporter connects when it has taken that span, and then takes no more.
                assert select.select([silent], [], [], MAX_WAIT_S)[0], "nothing is exported"
                for _ in range(50):
                    one_span(node)
                becomes(partial(counts, node), {"queue_full": 40})
                same(node.stop(MAX_WAIT_S), 0)


def test_http_follows_redirects_and_the_status_decides() -> None:
    with scripted.by_http() as script, exporting(HTTP, script.port) as node:
        here = (("Location", "/moved"),)
        elsewhere = (("Location", f"http://localhost:{script.port}/"),)
        for step, calls, counted in (
                (Step(headers=(("Content-Length", "99"),)), 1, {"exported": 1}),
                (Step(307, headers=here), 3, {"exported": 2}),
                (Step(302, headers=here), 4, {"exported": 2, "rejected": 1}),
                (Step(307, headers=elsewhere), 5, {"exported": 2, "rejected": 2})):
            script.steps = [step]
            one_span(node)
            becomes(partial(counts, node), counted)
            same(len(script.calls), calls)
