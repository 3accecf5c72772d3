"""Export to a real tracing backend, by both protocols and with TLS."""

from functools import partial
from pathlib import Path

from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import Server, wait_until
from system.operations.command_line import ctl
from system.traces.callers import PARENT, one_span
from system.traces.export import GRPC, HTTP, complains, counts, exporting
from system.traces.receivers import backend
from system.traces.scripted import Tls


def _certificates(folder: Path) -> tuple[str, str, str]:
    ctl(f"tls init --dir '{folder}' --node 127.0.0.1")
    return f"{folder}/ca.crt", f"{folder}/127.0.0.1.crt", f"{folder}/127.0.0.1.key"


def test_both_protocols_carry_the_same_span() -> None:
    with backend() as to:
        for protocol, port in ((GRPC, to.grpc), (HTTP, to.http)):
            with exporting(protocol, port) as node:
                spans = wait_until(partial(to.trace, one_span(node).id), MAX_WAIT_S, node.log_tail)
                same([(span.path, span.parent, span.tags["server.port"], span.tags["span.kind"])
                      for span in spans],
                     [("GET /nacos/v1/console/server/state", PARENT, node.port, "server")])


def test_export_with_mutual_tls(folder: Path) -> None:
    with exporting(GRPC, 1, "https", CERTIFICATE=f"{folder}/none") as node:
        assert "cannot be read as PEM certificates; tracing is disabled" in node.log_text()
    ca, certificate, key = _certificates(folder / "own")
    strange, *_ = _certificates(folder / "other")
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


def test_batata_settings_work_and_shutdown_flushes_spans() -> None:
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
