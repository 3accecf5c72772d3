"""Our gRPC server against clients that others wrote; see README.md."""

import base64
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import grpc
import pytest

from apis.grpc_interop import install
from apis.grpc_interop.frame_proxy import RESET, FrameProxy, Side
from apis.grpc_interop.interop_server import InteropServer
from clients.support import jvm
from harness.support.nacos_payload import field, varint
from harness.support.server import ROOT, wait_until

SOURCES = Path(__file__).parent
SERVICE = "grpc.testing.TestService"
HEALTH = "grpc.health.v1.Health"
MAX_WAIT_S = 240
LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
# What gRPC's own client tests; those that are left out want Google's cloud.
CASES = (
    "empty_unary", "large_unary", "client_streaming", "server_streaming", "ping_pong",
    "empty_stream", "custom_metadata", "status_code_and_message", "special_status_message",
    "unimplemented_method", "unimplemented_service", "cancel_after_begin",
    "cancel_after_first_response", "timeout_on_sleeping_server", "pick_first_unary")
SOAK_ROUNDS = 1000 if LONG else 200


def run(*command: object, code: int = 0) -> str:
    """All that it says; AssertionError if it ends with another code."""
    done = subprocess.run([str(word) for word in command], text=True, timeout=MAX_WAIT_S,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == code, \
        f"{Path(str(command[0])).name} ended with {done.returncode}: {done.stdout[-1500:]}"
    return done.stdout


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Has the certificates, and a file with an empty gRPC message."""
    path = tmp_path_factory.mktemp("interop")
    run(ROOT / "build/release/musterctl", "tls", "init", "--dir", path, "--node", "127.0.0.1")
    (path / "empty-message").write_bytes(bytes(5))
    return path


@pytest.fixture(scope="module")
def server(folder: Path) -> Iterator[InteropServer]:
    shared = InteropServer(folder / "127.0.0.1.crt", folder / "127.0.0.1.key")
    yield shared
    shared.kill()


def run_nghttp2(program: str, server: InteropServer, folder: Path, *words: object) -> str:
    return run(program, "-d", folder / "empty-message", "-H", "content-type: application/grpc",
               "-H", "te: trailers", *words, f"http://{server.address}/{SERVICE}/EmptyCall")


def run_go_case(port: int, name: str, *words: str) -> None:
    run(install.go_client(), "--server_host=127.0.0.1", f"--server_port={port}",
        f"--test_case={name}", *words)


def grpcurl(*words: object, code: int = 0) -> str:
    return run(install.grpcurl(), "-plaintext", "-import-path", SOURCES, "-proto", "health.proto",
               *words, code=code)


def test_unusual_frames(server: InteropServer, folder: Path) -> None:
    """CONTINUATION, padding and trailers of a request change nothing."""
    for words in (["--continuation"], ["-b", "255"], ["--trailer", "x: y"]):
        output = run_nghttp2("nghttp", server, folder, "-v", *words)
        assert "grpc-status: 0" in output, f"{words}: {output}"


@pytest.mark.parametrize(("calls", "connections", "streams"), [(100_000, 64, 16), (5000, 1, 2000)],
                         ids=["many_calls", "more_calls_than_streams"])
def test_load(server: InteropServer, folder: Path, calls: int, connections: int,
              streams: int) -> None:
    """Calls above the server's limit of streams wait in the client."""
    before = server.counts()
    output = run_nghttp2("h2load", server, folder, "-n", calls, "-c", connections, "-m", streams)
    after = server.counts()
    assert f"{calls} succeeded, 0 failed" in output, output
    assert after.answered - before.answered == calls
    assert after.connections == connections


def test_go_cases(server: InteropServer) -> None:
    for name in CASES:
        run_go_case(server.port, name)
    # The server must release the streams that clients have canceled.
    wait_until(lambda: server.counts().streams == 0, MAX_WAIT_S, "no open stream")


def test_go_cases_with_tls(server: InteropServer, folder: Path) -> None:
    for name in ("large_unary", "ping_pong", "custom_metadata"):
        run_go_case(server.port, name, "--use_tls", "--use_test_ca", f"--ca_file={folder}/ca.crt")


def test_go_soak(server: InteropServer) -> None:
    """On one shared connection, and on a new one for each call."""
    for name, connections in (("rpc_soak", 1), ("channel_soak", SOAK_ROUNDS)):
        with FrameProxy(server.port) as proxy:
            run_go_case(proxy.port, name, f"--soak_iterations={SOAK_ROUNDS}",
                        f"--soak_overall_timeout_seconds={MAX_WAIT_S}",
                        f"--soak_per_iteration_max_acceptable_latency_ms={MAX_WAIT_S * 1000}")
            assert proxy.connections == connections, name


def test_health_service(server: InteropServer) -> None:
    check = (server.address, f"{HEALTH}/Check")
    assert '"SERVING"' in grpcurl(*check)
    # grpcurl exits with 64 plus the status code.
    grpcurl("-d", '{"service": "other"}', *check, code=64 + 5)
    assert '"SERVING"' in grpcurl("-max-time", "5", server.address, f"{HEALTH}/Watch", code=64 + 4)


def test_high_latency_client(server: InteropServer) -> None:
    """It sends a megabyte before it needs an answer: 10 MiB in a tenth of the round
    trips that HTTP/2's own windows allow, and within the 3 s of an SDK from afar."""
    request = field(3, field(2, bytes(10 << 20)))
    with FrameProxy(server.port) as proxy, \
            grpc.insecure_channel(f"127.0.0.1:{proxy.port}") as channel:
        call = channel.unary_unary(f"/{SERVICE}/UnaryCall")
        call(b"", timeout=MAX_WAIT_S)
        proxy.hold_answers(1_000_000)
        call(request, timeout=MAX_WAIT_S / 2)


def test_java_calls(server: InteropServer, folder: Path) -> None:
    """Its calls end without resets, and a long text of an error ends only its call."""
    java = jvm.command(install.java_calls(), "Calls", folder, {})
    text = b"x" * 60_000
    status = field(7, varint(1 << 3) + varint(2) + field(2, text))
    with FrameProxy(server.port) as proxy:
        said = run(*java, proxy.port, f"{HEALTH}/Check", 3000, "",
                   f"{SERVICE}/UnaryCall", 1, base64.b64encode(status).decode(),
                   f"{HEALTH}/Check", 1, "")
        assert said.splitlines() == ["{OK=3000}", "{UNKNOWN=1}", "{OK=1}"], said
        assert proxy.connections == 1, f"{proxy.connections} connections"
        resets = proxy.count(Side.CLIENT, RESET)
        assert resets == 0, f"{resets} resets"


def test_clean_shutdown(server: InteropServer) -> None:
    """It stops the shared server, so it must be the last test of this module."""
    assert server.stop() == 0
    grpcurl("-connect-timeout", 1, server.address, f"{HEALTH}/Check", code=1)
