#!/usr/bin/env python3
"""Our gRPC server against clients that others wrote; see README.md."""

import argparse
import base64
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import grpc

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from apis.grpc_interop import idle, install
from apis.grpc_interop.frame_proxy import RESET, FrameProxy, Side
from apis.grpc_interop.interop_server import InteropServer
from clients.harness import jvm
from harness.support.nacos_payload import field, varint
from harness.support.server import wait_until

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
MANY_CALLS = 100_000


def run(*command: object, code: int = 0) -> str:
    """All that it says; AssertionError if it ends with another code."""
    done = subprocess.run([str(word) for word in command], text=True, timeout=MAX_WAIT_S,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == code, \
        f"{Path(str(command[0])).name} ended with {done.returncode}: {done.stdout[-1500:]}"
    return done.stdout


class Suite:
    """The checks. Each is a method without arguments that gives a note, or raises
    AssertionError."""

    def __init__(self, folder: Path) -> None:
        self.client, self.grpcurl = install.go_client(), install.grpcurl()
        self.java = jvm.command(install.java_calls(), "Calls", folder, {})
        run(ROOT / "build/release/musterctl", "tls", "init", "--dir", folder, "--node",
            "127.0.0.1")
        self.authority = folder / "ca.crt"
        self.server = InteropServer(folder / "127.0.0.1.crt", folder / "127.0.0.1.key")
        self.empty = folder / "empty-message"
        self.empty.write_bytes(bytes(5))

    # -- nghttp2's clients ------------------------------------------------------

    def _nghttp2(self, program: str, *words: object) -> str:
        return run(program, "-d", self.empty, "-H", "content-type: application/grpc",
                   "-H", "te: trailers", *words,
                   f"http://{self.server.address}/{SERVICE}/EmptyCall")

    def odd_frames(self) -> str:
        """CONTINUATION, padding and trailers of a request change nothing."""
        for words in (["--continuation"], ["-b", "255"], ["--trailer", "x: y"]):
            said = self._nghttp2("nghttp", "-v", *words)
            assert "grpc-status: 0" in said, f"{words}: {said}"
        return ""

    def _load(self, calls: int, *words: object) -> int:
        """Connections that it took."""
        before = self.server.counts()
        said = self._nghttp2("h2load", "-n", calls, *words)
        after = self.server.counts()
        assert f"{calls} succeeded, 0 failed" in said, said
        assert after.answered - before.answered == calls, f"{before}, {after}"
        return after.connections

    def many_calls(self) -> str:
        connections = self._load(MANY_CALLS, "-c", 64, "-m", 16)
        assert connections == 64, f"{connections} connections"
        return ""

    def more_calls_than_streams(self) -> str:
        """Those above the limit wait in the client."""
        connections = self._load(5000, "-c", 1, "-m", 2000)
        assert connections == 1, f"{connections} connections"
        return ""

    # -- gRPC in Go -------------------------------------------------------------

    def _case(self, name: str, *words: str, port: int = 0) -> None:
        run(self.client, "--server_host=127.0.0.1",
            f"--server_port={port or self.server.port}", f"--test_case={name}", *words)

    def cases(self) -> str:
        for name in CASES:
            self._case(name)
        # What clients gave up, the server forgets.
        wait_until(lambda: self.server.counts().streams == 0, MAX_WAIT_S, "no open stream")
        return f"{len(CASES)} cases"

    def cases_by_tls(self) -> str:
        for name in ("large_unary", "ping_pong", "custom_metadata"):
            self._case(name, "--use_tls", "--use_test_ca", f"--ca_file={self.authority}")
        return ""

    def soak(self) -> str:
        """On the connection that the client begins with, and on a new one for each call."""
        for name, wanted in (("rpc_soak", 1), ("channel_soak", 1 + SOAK_ROUNDS)):
            with FrameProxy(self.server.port) as proxy:
                self._case(name, f"--soak_iterations={SOAK_ROUNDS}",
                           f"--soak_overall_timeout_seconds={MAX_WAIT_S}",
                           f"--soak_per_iteration_max_acceptable_latency_ms={MAX_WAIT_S * 1000}",
                           port=proxy.port)
                made = proxy.connections
            assert made == wanted, f"{name}: {made} connections instead of {wanted}"
        return ""

    def health(self) -> str:
        words = ("-plaintext", "-import-path", SOURCES, "-proto", "health.proto")
        check = (self.server.address, f"{HEALTH}/Check")
        assert '"SERVING"' in run(self.grpcurl, *words, *check)
        # 64 and gRPC's code.
        run(self.grpcurl, *words, "-d", '{"service": "other"}', *check, code=64 + 5)
        watched = run(self.grpcurl, *words, "-max-time", "5", self.server.address,
                      f"{HEALTH}/Watch", code=64 + 4)
        assert '"SERVING"' in watched, watched
        return ""

    # -- gRPC in Python and Java --------------------------------------------------

    def far_client(self) -> str:
        """It sends a megabyte before it needs an answer: 10 MiB in a tenth of the round
        trips that HTTP/2's own windows allow, and within the 3 s of an SDK from afar."""
        request = field(3, field(2, bytes(10 << 20)))
        with FrameProxy(self.server.port) as proxy, \
                grpc.insecure_channel(f"127.0.0.1:{proxy.port}") as channel:
            call = channel.unary_unary(f"/{SERVICE}/UnaryCall")
            call(b"", timeout=MAX_WAIT_S)
            proxy.hold_answers(1_000_000)
            call(request, timeout=MAX_WAIT_S / 2)
        return ""

    def java_calls(self) -> str:
        """Its calls end without resets, and a long text of an error ends only its call."""
        text = b"x" * 60_000
        status = field(7, varint(1 << 3) + varint(2) + field(2, text))
        with FrameProxy(self.server.port) as proxy:
            said = run(*self.java, proxy.port, f"{HEALTH}/Check", 3000, "",
                       f"{SERVICE}/UnaryCall", 1, base64.b64encode(status).decode(),
                       f"{HEALTH}/Check", 1, "")
            assert said.splitlines() == ["{OK=3000}", "{UNKNOWN=1}", "{OK=1}"], said
            assert proxy.connections == 1, f"{proxy.connections} connections"
            resets = proxy.count(Side.CLIENT, RESET)
            assert resets == 0, f"{resets} resets"
        return ""

    # -- the end ------------------------------------------------------------------

    def stop(self) -> str:
        code = self.server.stop()
        assert code == 0, f"the server ended with {code}"
        run(self.grpcurl, "-plaintext", "-connect-timeout", 1, "-import-path", SOURCES,
            "-proto", "health.proto", self.server.address, f"{HEALTH}/Check", code=1)
        return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", help="a regular expression for the names of checks")
    only = re.compile(parser.parse_args().only or "")
    passed = failed = 0
    with tempfile.TemporaryDirectory(prefix="muster-interop-") as folder:
        suite = Suite(Path(folder))
        checks: dict[str, Callable[[], str]] = {
            "odd-frames": suite.odd_frames, "many-calls": suite.many_calls,
            "more-calls-than-streams": suite.more_calls_than_streams,
            "go-cases": suite.cases, "go-cases-tls": suite.cases_by_tls, "go-soak": suite.soak,
            "health": suite.health, "far-client": suite.far_client,
            "java-calls": suite.java_calls, "stop": suite.stop,
            "idle-clients": lambda: idle.memory_of_idle_clients(LONG)}
        if LONG:
            checks["keep-alive"] = idle.keep_alive_of_the_go_sdk
        try:
            for name, check in checks.items():
                if not only.search(name):
                    continue
                begun = time.monotonic()
                try:
                    note, failure = check(), False
                except (AssertionError, OSError, subprocess.TimeoutExpired,
                        grpc.RpcError) as problem:
                    note, failure = str(problem), True
                passed, failed = passed + (not failure), failed + failure
                print(f"{'FAIL' if failure else 'ok'}: {name} "
                      f"({time.monotonic() - begun:.1f} s) {note}".rstrip(), flush=True)
        finally:
            suite.server.kill()
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
