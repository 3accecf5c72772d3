"""Blocking queries that are known to have reached their server: one, or thousands."""

import http.client
import resource
import select
import socket
import struct
import time
from collections.abc import Sequence
from pathlib import Path

from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.server import wait_until

# Connections made between two looks at whether the server keeps up; less than its backlog.
BATCH = 1000


def _wait_until_read(links: Sequence[socket.socket], port: int) -> None:
    """The kernel's queues tell, for any server."""
    ours = {f"{link.getsockname()[1]:04X}" for link in links}
    theirs = f"{port:04X}"

    def is_read() -> bool:
        for line in Path("/proc/net/tcp").read_text().splitlines()[1:]:
            _, local, remote, _, queues, _ = line.split(maxsplit=5)
            unsent, unread = (int(each, 16) for each in queues.split(":"))
            if ((unread and local[-4:] == theirs and remote[-4:] in ours)
                    or (unsent and remote[-4:] == theirs and local[-4:] in ours)):
                return False
        return True

    wait_until(is_read, MAX_WAIT_S, "the server reads the requests", 0.05)


def after(target: str, index: int, wait: str = "10m") -> str:
    return f"{target}{'&' if '?' in target else '?'}index={index}&wait={wait}"


def hold(api: Api, target: str, wait: str = "10m") -> http.client.HTTPConnection:
    """A query that waits for the next change; by default for longer than `receive` does."""
    connection = api.send("GET", after(target, api.call("GET", target).index, wait))
    _wait_until_read([connection.sock], api.port)
    return connection


class Crowd:
    """The same query on many connections."""

    def __init__(self) -> None:
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        self._links: list[socket.socket] = []
        self._poll = select.epoll()

    def gather(self, port: int, target: str, count: int) -> None:
        for number in range(1, count + 1):
            link = socket.create_connection(("127.0.0.1", port), MAX_WAIT_S)
            self._links.append(link)
            # Ends by a reset, so that its port is free at once.
            link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            link.sendall(f"GET {target} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
            self._poll.register(link, select.EPOLLIN | select.EPOLLONESHOT)
            if number % BATCH == 0 or number == count:
                _wait_until_read(self._links, port)

    def still_waits(self) -> None:
        early = self._poll.poll(0, len(self._links))
        assert not early, f"{len(early)} of {len(self._links)} queries ended before the change"

    def answered(self, body: bytes) -> list[float]:
        """When the answers came, in order. They are read afterwards, which takes longer."""
        times: list[float] = []
        while len(times) < len(self._links):
            ready = self._poll.poll(MAX_WAIT_S, len(self._links))
            assert ready, f"only {len(times)} of {len(self._links)} queries were answered"
            times += [time.monotonic()] * len(ready)
        for link in self._links:
            with http.client.HTTPResponse(link) as response:
                response.begin()
                got = response.status, response.read()
            assert got == (200, body), f"a waiting query got {got}"
        return times

    def close(self) -> None:
        self._poll.close()
        for link in self._links:
            link.close()
