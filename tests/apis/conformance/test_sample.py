"""The sample product in tests/apis/sample. The other tests cover it as they do any product."""

import contextlib
import subprocess
from pathlib import Path

from apis.conformance.endpoints import PROGRAM, URL_HOST, all_endpoints, node_with, receive
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import log_in

PASSWORD = "Initial-pass-1"


def output_of(program: Path, *arguments: str) -> str:
    return subprocess.run([program, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=MAX_WAIT_S, check=False).stdout


def test_the_sample_is_listed_only_by_the_test_server() -> None:
    own = [each for each in all_endpoints() if each.product == "sample"]
    assert [each.path for each in own if each.action == "read" and each.has("rate-limited")] == [
        "/sample/ticks", "/sample/ticks/stream", "/sample.Ticks/Get"], own
    program = Path(PROGRAM)
    for flag, text in (("--help", "--sample.enabled"), ("--list-permissions", "/sample/ticks"),
                       ("--list-interfaces", "setting sample.tick-ms")):
        assert text in output_of(program, flag), flag
        assert text not in output_of(program.with_name("musterd"), flag), flag
    assert "expected a number from 10 to 60000" in output_of(
        program, "--check-config", "--sample.tick-ms=1")


def test_the_port_of_the_sample_is_checked() -> None:
    enabled = (Path(PROGRAM), "--check-config", "--bind=127.0.0.1", "--sample.enabled=true")
    assert "Sample gRPC on 127.0.0.1:9190; " in output_of(*enabled)
    assert "sample.grpc-port: port 8848 would be used twice" in output_of(
        *enabled, "--sample.grpc-port=8848")


def test_the_sample_streams_what_its_job_counts() -> None:
    with node_with({"security.mode": "strict", "security.initial-admin-password": PASSWORD,
                    "sample.tick-ms": 10}) as node:
        assert f"Sample gRPC on {URL_HOST}:{node.ports['sample-grpc']};" in node.server.log_text()
        login = {"Authorization": f"Bearer {log_in(node.server, 'nacos', PASSWORD)}"}
        link = node.connect("shared")
        link.request("GET", "/sample/ticks", None, login)
        first = int(receive(link).text)
        method = next(each for each in all_endpoints() if each.path == "/sample.Ticks/Get")
        assert node.call(method, {"authorization": login["Authorization"]}).code == 0
        with contextlib.closing(node.connect("shared")) as link:
            link.request("GET", "/sample/ticks/stream", None, login)
            events = link.getresponse()
            ticks = (int(line[5:]) for _, line in zip(range(5000), events, strict=False)
                     if line.startswith(b"data:"))
            assert any(each > first + 2 for each in ticks), "the job does not count"
            assert node.server.stop(MAX_WAIT_S) == 0
