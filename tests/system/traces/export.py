"""How spans get to a receiver, and what happens if they do not."""

import contextlib
import re
import select
import socket
import subprocess
import tempfile
import urllib.request
from functools import partial
from pathlib import Path

from harness.support.consul_api import MAX_WAIT_S
from harness.support.consul_tally import becomes, same
from harness.support.server import Server, wait_until
from system.traces import scripted
from system.traces.callers import ON_DEMAND, PARENT, one_span
from system.traces.receivers import backend, collector, free_port
from system.traces.scripted import Step, Tls

GRPC, HTTP = "grpc", "http/protobuf"


def exporting(protocol: str, port: int, scheme: str = "http", **more: str) -> Server:
    variables = {"ENDPOINT": f"{scheme}://127.0.0.1:{port}", "PROTOCOL": protocol, **more}
    return Server(name="traces", settings=ON_DEMAND, ready_s=MAX_WAIT_S,
                  env={f"OTEL_EXPORTER_OTLP_{name}": value for name, value in variables.items()})


def counts(node: Server) -> dict[str, int]:
    with urllib.request.urlopen(node.url("/actuator/prometheus"), timeout=MAX_WAIT_S) as answer:
        found = re.findall(r'^muster_otel_\w+(?:\{reason="(\w+)"\})? (\d+)',
                           answer.read().decode(), re.M)
    return {reason or "exported": int(count) for reason, count in found if count != "0"}


def complains(node: Server) -> None:
    wait_until(lambda: "cannot export traces" in node.log_text(), MAX_WAIT_S, node.log_tail)


def a_collector_that_comes_late_gets_all() -> None:
    with contextlib.ExitStack() as stack:
        ports = {GRPC: free_port(stack), HTTP: free_port(stack)}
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


def http_is_repeated_by_the_rules() -> None:
    with scripted.by_http(gzipped=True) as script:
        _follows(HTTP, script, [Step(429, wait_s=1), Step(503)], [Step(400), Step(500)])


def http_follows_redirects_and_the_status_decides() -> None:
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


def grpc_is_repeated_by_the_rules() -> None:
    invalid, exhausted, unavailable = 3, 8, 14
    with scripted.by_grpc() as script:
        _follows(GRPC, script, [Step(exhausted, wait_s=1), Step(unavailable)],
                 [Step(invalid), Step(exhausted)])


def a_silent_receiver_holds_nothing_up() -> None:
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


def _certificates(folder: Path, musterd: str) -> tuple[str, str, str]:
    subprocess.run([Path(musterd).with_name("musterctl"), "tls", "init", "--dir", folder,
                    "--node", "127.0.0.1"], check=True, capture_output=True)
    return f"{folder}/ca.crt", f"{folder}/127.0.0.1.crt", f"{folder}/127.0.0.1.key"


def both_sides_show_certificates() -> None:
    with tempfile.TemporaryDirectory() as folder:
        with exporting(GRPC, 1, "https", CERTIFICATE=f"{folder}/none") as node:
            assert "cannot be read as PEM certificates; tracing is disabled" in node.log_text()
        ca, certificate, key = _certificates(Path(folder) / "own", node.binary)
        strange, *_ = _certificates(Path(folder) / "other", node.binary)
        own = {"CERTIFICATE": ca, "CLIENT_CERTIFICATE": certificate, "CLIENT_KEY": key}
        with backend(Tls(ca, certificate, key)) as to:
            for protocol, port in ((GRPC, to.grpc), (HTTP, to.http)):
                with exporting(protocol, port, "https", **own) as node:
                    wait_until(partial(to.trace, one_span(node).id), MAX_WAIT_S, node.log_tail)
                for wrong in ({"CERTIFICATE": ca}, own | {"CERTIFICATE": strange}):
                    with exporting(protocol, port, "https", **wrong) as node:
                        one_span(node)
                        complains(node)
                        same(counts(node), {})


def batatas_settings_work_and_the_rest_goes_at_the_end() -> None:
    with backend() as to:
        settings = {"enabled": "true", "endpoint": f"http://127.0.0.1:{to.grpc}",
                    "service_name": "registry", "sampling_ratio": "0", "export_timeout_secs": "9"}
        with Server(name="traces",
                    settings={f"batata.otel.{name}": value for name, value in settings.items()},
                    env={"OTEL_BSP_SCHEDULE_DELAY": "3600000",
                         "OTEL_RESOURCE_ATTRIBUTES": "deployment.environment.name=a%20b"}) as node:
            one_span(node)
            same(node.stop(MAX_WAIT_S), 0)
        becomes(lambda: [span.tags["deployment.environment.name"]
                         for span in to.search("registry")], ["a b"])


def both_protocols_carry_the_same_span() -> None:
    with backend() as to:
        for protocol, port in ((GRPC, to.grpc), (HTTP, to.http)):
            with exporting(protocol, port) as node:
                find = partial(to.trace, one_span(node).id)
                wait_until(find, MAX_WAIT_S, node.log_tail)
                same([(span.path, span.parent, span.tags["server.port"], span.tags["span.kind"])
                      for span in find()],
                     [("GET /nacos/v1/console/server/state", PARENT, node.port, "server")])


CHECKS = [a_collector_that_comes_late_gets_all, http_is_repeated_by_the_rules,
          grpc_is_repeated_by_the_rules, a_silent_receiver_holds_nothing_up,
          http_follows_redirects_and_the_status_decides]
WITH_BACKEND = [both_protocols_carry_the_same_span, both_sides_show_certificates,
                batatas_settings_work_and_the_rest_goes_at_the_end]
