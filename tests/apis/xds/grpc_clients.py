"""gRPC's own xDS clients for Go, Java and Python, and backends that respond with their name."""

import collections
import concurrent.futures
import contextlib
import functools
import itertools
import json
import os
import subprocess
import sys
import threading
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Self

import grpc

from apis.xds import install
from apis.xds.nodes import Node
from clients.support import jvm
from clients.support.workdir import workdir
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import in_background
from harness.support.commands import spawned
from harness.support.server import wait_until

PYTHON_CLIENT = """if True:
    import grpc, sys
    call = grpc.insecure_channel(sys.argv[1]).unary_unary("/test.Backend/Name")
    for line in sys.stdin:
        try:
            print(call(b"", timeout=60, metadata=[("x-user", line.strip())]).decode())
        except grpc.RpcError as problem:
            print(problem.details(), file=sys.stderr)
            print(problem.code().name)
    """


@contextlib.contextmanager
def grpc_backend(name: str) -> Iterator[int]:
    """It stops without a grace period, so a call that still reaches it fails."""
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), handlers=[
        grpc.method_handlers_generic_handler("test.Backend", {
            "Name": grpc.unary_unary_rpc_method_handler(lambda *_: name.encode())})])
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        yield port
    finally:
        server.stop(0).wait()


def java_trust(folder: Path, ca_file: str) -> dict[str, object]:
    """The Java client ignores the CA in the bootstrap file, and uses the JVM's trust store."""
    store, password = folder / "trust.p12", "changeit"
    subprocess.run(["keytool", *(f"-J{option}" for option in jvm.SHORT_RUN), "-importcert",
                    "-noprompt", "-file", ca_file, "-keystore", store, "-storepass", password],
                   capture_output=True, timeout=MAX_WAIT_S, check=True)
    return {"javax.net.ssl.trustStore": store, "javax.net.ssl.trustStorePassword": password}


class GrpcClient(contextlib.ExitStack):
    """A process that makes one call for each input line, with that line as the header x-user. It
    prints the backend's name or the status code."""

    def __init__(self, name: str, command: Sequence[str | Path], bootstrap: object,
                 folder: Path) -> None:
        super().__init__()
        self.name, self._log = name, folder / f"{name}.log"
        self.seen: collections.Counter[str] = collections.Counter()
        # One thread makes all calls, in order. A lock would let a busy caller starve the others.
        self._calls = self.enter_context(concurrent.futures.ThreadPoolExecutor(1))
        file = folder / f"{name}.json"
        file.write_text(json.dumps(bootstrap))
        self._process = self.enter_context(spawned(
            command, text=True, bufsize=1, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=self.enter_context(self._log.open("wb")),
            env={**os.environ, "GRPC_XDS_BOOTSTRAP": str(file)}))

    def count(self, calls: int, user: str = "nobody") -> collections.Counter[str]:
        """No other call comes between these, or round robin could give them all to one backend."""
        return self._calls.submit(
            lambda: collections.Counter(self._call(user) for _ in range(calls))).result()

    def _call(self, user: str) -> str:
        assert self._process.stdin and self._process.stdout
        self._process.stdin.write(f"{user}\n")
        result: str = self._process.stdout.readline().strip()
        assert result, self.describe("the client exited")
        self.seen[result] += 1
        return result

    def describe(self, problem: object) -> str:
        return f"{self.name}: {problem}\n{self._log.read_text()[-1500:]}"


class GrpcClients(contextlib.ExitStack):
    """One client for each language, started from the file that musterctl prints."""

    def __init__(self, node: Node, target: str, *flags: str, typed: str = "") -> None:
        super().__init__()
        self._node, self._target, self._flags, self._typed = node, target, flags, typed
        self.all: list[GrpcClient] = []

    def __enter__(self) -> Self:
        folder = self.enter_context(workdir("xds"))
        ca_file = dict(itertools.pairwise(self._flags)).get("--ca")
        properties = java_trust(folder, ca_file) if ca_file else {}
        commands: dict[str, Sequence[str | Path]] = {
            "grpc-go": [install.go_client()],
            "grpc-java": jvm.command(install.java_client(), "Client", folder, properties),
            "grpc-python": [sys.executable, "-u", "-c", PYTHON_CLIENT]}
        for name, command in commands.items():
            bootstrap = self._node.bootstrap("grpc", "--id", name, *self._flags, typed=self._typed)
            self.all.append(self.enter_context(
                GrpcClient(name, [*command, f"xds:///{self._target}"], bootstrap, folder)))
        return self

    def wait_for(self, *backends: str, user: str = "nobody") -> None:
        """Until exactly these respond to every client."""
        def wait(client: GrpcClient) -> None:
            wait_until(lambda: set(client.count(40, user)) == set(backends), MAX_WAIT_S,
                       lambda: client.describe(f"{backends}, not {client.count(40, user)}"))

        for client in self.all:
            wait(client)

    @contextlib.contextmanager
    def without_failures(self, *backends: str) -> Iterator[None]:
        """Every client calls for as long as the block runs, and all its calls are checked."""
        def send(client: GrpcClient, done: threading.Event) -> None:
            for _ in range(1_000_000):
                if done.is_set():
                    return
                client.count(1)

        for client in self.all:
            client.seen.clear()
        with in_background(*(functools.partial(send, client) for client in self.all)):
            yield
        for client in self.all:
            assert client.seen and set(client.seen) <= set(backends), client.describe(client.seen)
