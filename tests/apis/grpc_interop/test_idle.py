"""Clients of a node that do nothing but what SDKs do to show that they live."""

import ctypes
import os
import resource
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest

from apis.grpc_interop.frame_proxy import GOAWAY, HEADERS, PING, FrameProxy, Side
from clients.support.sdks import running
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import SDK_OFFSET, PortFamily, Server, wait_until

CONNECTIONS = 2000
# SDKs ask every 5 s; ten minutes of it are 120 rounds.
ROUNDS = 120 if os.environ.get("MUSTER_TEST_LONG") == "1" else 10
GROWTH_BYTES_MAX = 1024
FLUSH_WITHIN_S = 90
PR_SET_THP_DISABLE = 41
# Two minutes of them, and how long that may take.
CHECKS, CHECKS_WITHIN_S = 24, 300
KEEP_ALIVE = "nacos.remote.grpc.keep.alive.millis"


@contextmanager
def open_files(count: int) -> Iterator[None]:
    """For this process and those that it starts."""
    before = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE,
                       (min(max(before[0], count), before[1]), before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, before)


@contextmanager
def small_pages() -> Iterator[None]:
    """For the processes that start in the block. One huge page would exceed the limit."""
    prctl = ctypes.CDLL(None).prctl
    prctl.argtypes = (ctypes.c_int, *[ctypes.c_ulong] * 4)
    assert prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) == 0, "cannot turn off huge pages"
    try:
        yield
    finally:
        prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0)


def test_memory_of_idle_clients() -> None:
    """Connections cost what they cost at first, however often they ask."""
    with open_files(2 * CONNECTIONS + 500), small_pages(), ExitStack() as stack:
        # The first flush allocates new memtables, and would otherwise come after a minute.
        node = stack.enter_context(Server(name="grpc-idle",
                                          settings={"raft.snapshot-threshold": 1}))
        wait_until(lambda: any(node.data.glob("tables/*.sst")), FLUSH_WITHIN_S,
                   "the tables are flushed")
        before = node.rss_bytes()
        clients = []
        for _ in range(CONNECTIONS):
            clients.append(GrpcConnection("127.0.0.1", node.sdk_port))
            stack.callback(clients[-1].close)

        def rounds(count: int) -> int:
            for _ in range(count):
                for each in clients:
                    code = each.call("HealthCheckRequest", {}, "internal")[1]["resultCode"]
                    assert code == 200, f"a client that is connected got {code}"
            return (node.rss_bytes() - before) // CONNECTIONS

        first = rounds(3)
        last = rounds(ROUNDS)
    assert last - first <= GROWTH_BYTES_MAX, f"{first} bytes per connection, later {last}"
    print(f"{last} bytes per connection")


@pytest.mark.long
def test_keep_alive_of_the_go_sdk(stack: ExitStack, monkeypatch: pytest.MonkeyPatch) -> None:
    """It stays on its connections, with the shortest keep-alive it can be given. Its health
    checks come more often, so that most pings are never sent."""
    node = stack.enter_context(Server(name="grpc-keep-alive"))
    family = PortFamily()
    stack.callback(family.release)
    proxy = stack.enter_context(FrameProxy(node.sdk_port, family.port + SDK_OFFSET))
    monkeypatch.setenv(KEEP_ALIVE, "10000")
    sdk = stack.enter_context(running("go", f"127.0.0.1:{family.port}"))
    assert sdk.call("publish", dataId="a", group="b", content="c")
    made, calls = proxy.connections, proxy.count(Side.CLIENT, HEADERS)
    wait_until(lambda: proxy.count(Side.CLIENT, HEADERS) - calls >= CHECKS,
               CHECKS_WITHIN_S, "the SDK asks now and then whether the server is well")
    assert proxy.connections == made, f"{proxy.connections} connections instead of {made}"
    assert proxy.count(Side.SERVER, GOAWAY) == 0, "the server sent GOAWAY"
    print(f"{proxy.count(Side.CLIENT, PING)} pings")
