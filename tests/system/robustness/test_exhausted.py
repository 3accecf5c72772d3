"""A server whose disk is full, and one that has no file descriptors left.

The full disk: readiness says so, writes are refused with the reason, reads are right or
refused, instances that need no disk go on; when there is space again the server takes
writes by itself, and every acknowledged write is there, after a kill -9, too.

The descriptors: more clients connect than there are descriptors; storage goes on.
"""

import json
import random
import select
import socket
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import pytest

from harness.support.assertions import in_background
from harness.support.connection import Connection
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from harness.support.volume import SmallVolume
from system.robustness.crash import NO_PROBES, Writer, check_all

WRITERS = 4
VOLUME_MIB = 64
# From the moment there is space until writes are taken.
RETURN_S_MAX = 15
PAUSE_S = 0.02
ROUNDS = 2
# A write buffer of 1 MiB: the tables are written to files all the time.
SETTINGS = {"storage.rocksdb.write-buffer-mb": 1}

DESCRIPTORS = 768
CONNECTIONS = 500


class Load(ExitStack):
    """Writers of `crash.py`, until the end of the `with` block."""

    def __init__(self, server: Server) -> None:
        super().__init__()
        self.writers = [Writer(n, random.Random(n)) for n in range(WRITERS)]
        self.enter_context(in_background(
            *(partial(each.run, server.address, pause_s=PAUSE_S) for each in self.writers)))

    def acked(self) -> int:
        return sum(each.acked for each in self.writers)

    def refused(self) -> int:
        return sum(each.refused for each in self.writers)

    def wait_for(self, count: Callable[[], int], more: int, what: str,
                 at_most_s: float = RETURN_S_MAX) -> None:
        goal = count() + more
        wait_until(lambda: count() >= goal, at_most_s, what)


def status_of(server: Server, path: str) -> int:
    return fetch("GET", server.url(path), timeout_s=10).status


def look_at_reads(server: Server, writers: list[Writer]) -> int:
    """How many reads were answered; each of them has to be right."""
    connection, answered = Connection(server.address), 0
    for writer in writers:
        for key, cell in list(writer.configs.cells.items()):
            before = list(cell.allowed())
            status, body = connection.call("GET", "/nacos/v1/cs/configs", dataId=key,
                                           group="crash")
            if status == 503:
                continue
            assert status in (200, 404), f"a read answers {status} {body[:200]}"
            answered += 1
            found = body if status == 200 else None
            assert found in before + list(cell.allowed()), f"{key} shows {found!r:.40}"
    connection.close()
    return answered


def check_while_full(server: Server, load: Load) -> None:
    for path in ("/v3/admin/core/state/readiness", "/v2/console/health/readiness",
                 "/v1/console/health/readiness"):
        assert status_of(server, path) == 500, f"{path} says that the server is ready"
    connection = Connection(server.address)
    status, body = connection.call("POST", "/nacos/v2/cs/config", dataId="more",
                                   group="crash", content="x")
    assert status == 503 and "disk is full" in body, f"a write answers {status} {body[:200]}"
    assert look_at_reads(server, load.writers) > 0, "no read was answered"
    where = {"serviceName": "full", "ip": "10.0.0.1", "port": "80"}
    assert connection.call("POST", "/nacos/v1/ns/instance", **where) == (200, "ok")
    _, listed = connection.call("GET", "/nacos/v1/ns/instance/list", serviceName="full")
    assert [each["ip"] for each in json.loads(listed)["hosts"]] == ["10.0.0.1"], listed
    connection.close()


@pytest.mark.usefixtures("mount_namespaces")
@pytest.mark.parametrize("first_to_fill", ["tables", "log"])
def test_full_disk(first_to_fill: str, stack: ExitStack) -> None:
    settings = SETTINGS if first_to_fill == "tables" else {}
    server = Server(name="full-disk", settings=NO_PROBES | settings)
    volume = SmallVolume(server.data, VOLUME_MIB)
    stack.callback(volume.close)
    server.wrap = list(volume.inside)
    returns = []
    stack.enter_context(server)
    with Load(server) as load:
        for _ in range(ROUNDS):
            load.wait_for(load.acked, 200, "writes are taken")
            volume.fill()
            wait_until(lambda: not server.ready(), RETURN_S_MAX,
                       "readiness tells that nothing can be stored")
            load.wait_for(load.refused, 20, "writes are refused")
            check_while_full(server, load)
            volume.free()
            freed = time.monotonic()
            wait_until(server.ready, RETURN_S_MAX, "the server is ready by itself")
            load.wait_for(load.acked, 10, "writes are taken again")
            returns.append(time.monotonic() - freed)
    wrong = check_all(server, load.writers)
    assert not wrong, f"{len(wrong)} keys: " + "; ".join(wrong[:5])
    server.kill9()
    server.start()
    wrong = check_all(server, load.writers)
    assert not wrong, f"after kill -9 {len(wrong)} keys: " + "; ".join(wrong[:5])
    print(f"board: suite=full_disk_{first_to_fill} acked_writes={load.acked()} "
          f"refused={load.refused()} return_s_max={max(returns):.1f}", flush=True)


def open_many(address: tuple[str, int]) -> list[socket.socket]:
    """Connections that say nothing; fewer if no more are taken."""
    found = []
    for _ in range(CONNECTIONS):
        try:
            found.append(socket.create_connection(address, 0.5))
        except OSError:
            break
    return found


def test_writes_continue_without_free_descriptors(stack: ExitStack) -> None:
    server = Server(name="descriptors", settings=NO_PROBES | SETTINGS, wrap=[
        "sh", "-c", f'ulimit -n {DESCRIPTORS}; exec "$@"', "sh"])
    sockets: list[socket.socket] = []
    stack.enter_context(server)
    assert f"open file limit is {DESCRIPTORS} " in server.log_text(), server.log_tail()
    with Load(server) as load:
        load.wait_for(load.acked, 100, "writes are taken")
        for port in (server.port, server.sdk_port):
            sockets += open_many((server.host, port))
        assert len(sockets) > DESCRIPTORS, f"only {len(sockets)} connections were opened"
        # Some MiB: each write buffer becomes a file or two.
        load.wait_for(load.acked, 4000, "writes go on", 120)
        assert load.refused() == 0, f"{load.refused()} writes were refused"
        used = len(list(Path(f"/proc/{server.pid}/fd").iterdir()))
        for each in sockets:
            each.close()
    assert "storage has stopped" not in server.log_text(), server.log_tail()
    wait_until(lambda: status_of(server, "/v1/console/health/readiness") == 200,
               RETURN_S_MAX, "there is room for clients again")
    wrong = check_all(server, load.writers)
    assert not wrong, f"{len(wrong)} keys: " + "; ".join(wrong[:5])
    print(f"board: suite=no_descriptors connections={len(sockets)} descriptors={used} "
          f"of={DESCRIPTORS}", flush=True)


def test_silent_sockets_of_the_sdk_port_are_limited(stack: ExitStack) -> None:
    server = stack.enter_context(Server(name="silent-sockets", settings={
        "server.grpc.max-connections": 32, "limits.connections-per-address": 1,
        # Otherwise the open file limit could lower both maximums.
        "server.http.max-connections": 32}))
    allowed_by_source = {"127.0.0.2": 2 * 1 + 64, "127.0.0.3": 32 + 32 // 16 + 64 - 66}
    for source, allowed in allowed_by_source.items():
        sockets = [stack.enter_context(socket.create_connection(
            (server.host, server.sdk_port), RETURN_S_MAX, (source, 0))) for _ in range(allowed + 5)]

        def five_are_closed(sockets: list[socket.socket] = sockets) -> bool:
            return len(select.select(sockets, [], [], 0)[0]) == 5

        wait_until(five_are_closed, RETURN_S_MAX, f"{allowed} sockets of {source} stay open")
    server.wait_for_log("the first of them from 127.0.0.2")
