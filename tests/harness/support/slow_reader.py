"""Clients that send a request and do not read the response until the test says so.

    with http1_reader(port, "/big") as reader:   # returns once the response has begun
        ...
        assert reader.is_disconnected() or reader.read_body() == expected

Their sockets hold only a few KiB, so a response of 256 KiB already waits in the server.
"""

import contextlib
import http.client
import select
import socket
import struct
from collections.abc import Mapping
from typing import Self

from harness.support import grpc_connection as h2

TIMEOUT_S = 60
INITIAL_WINDOW_SIZE = 4  # a setting of HTTP/2
frame = h2.GrpcConnection._frame


def send_request(host: str, port: int, request: bytes) -> socket.socket:
    link = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    # The kernel sizes the server's send buffer by the segments, which are huge on loopback.
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
    link.settimeout(TIMEOUT_S)
    link.connect((host, port))
    link.sendall(request)
    return link


class SlowReader:
    def __init__(self, link: socket.socket) -> None:
        self.socket = link

    def is_disconnected(self) -> bool:
        """Whether the server has closed or reset the connection. Reads nothing."""
        poll = select.poll()
        poll.register(self.socket, select.POLLRDHUP)
        return bool(poll.poll(0))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.socket.close()


class Http1Reader(SlowReader):
    def read_body(self) -> bytes:
        with contextlib.closing(http.client.HTTPResponse(self.socket)) as response:
            response.begin()
            return response.read()


class Http2Reader(SlowReader):
    """Stalls by flow control: it grants no window for the bodies of its streams."""

    def __init__(self, port: int, head: bytes, body: bytes, streams: int, host: str) -> None:
        self.streams = range(1, 2 * streams, 2)
        self.resets: dict[int, int] = {}  # the error code of each stream that was reset
        request = (h2.PREFACE + frame(h2.SETTINGS, 0, 0, struct.pack("!HI", INITIAL_WINDOW_SIZE, 0))
                   + frame(h2.SETTINGS, h2.ACK, 0))
        for stream in self.streams:
            request += frame(h2.HEADERS, h2.END_HEADERS, stream, head)
            request += frame(h2.DATA, h2.END_STREAM, stream, body)
        super().__init__(send_request(host, port, request))
        waiting = set(self.streams)
        while waiting:
            kind, _, stream, _ = self._read_frame()
            if kind in (h2.HEADERS, h2.RESET):
                waiting.discard(stream)

    def read_bodies(self) -> list[bytes]:
        """Of the streams that are not reset."""
        self.socket.sendall(
            frame(h2.SETTINGS, 0, 0, struct.pack("!HI", INITIAL_WINDOW_SIZE, h2.WINDOW_BYTES))
            + frame(h2.WINDOW, 0, 0, struct.pack("!I", h2.WINDOW_BYTES)))
        bodies = {stream: bytearray() for stream in self.streams}
        ended: set[int] = set()
        while set(bodies) - ended - set(self.resets):
            kind, flags, stream, payload = self._read_frame()
            if kind == h2.DATA:
                bodies[stream] += payload
            if kind in (h2.DATA, h2.HEADERS) and flags & h2.END_STREAM:
                ended.add(stream)
        return [bytes(bodies[stream]) for stream in sorted(ended)]

    def _read_frame(self) -> tuple[int, int, int, bytes]:
        head = self._read(9)
        kind, stream = head[3], int.from_bytes(head[5:], "big")
        payload = self._read(int.from_bytes(head[:3], "big"))
        if kind == h2.RESET:
            self.resets[stream] = int.from_bytes(payload, "big")
        return kind, head[4], stream, payload

    def _read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            chunk = self.socket.recv(size - len(data))
            if not chunk:
                raise ConnectionError("the server closed the connection")
            data += chunk
        return data


def http1_reader(port: int, target: str, headers: Mapping[str, str] | None = None,
                 host: str = "127.0.0.1") -> Http1Reader:
    lines = "".join(f"{name}: {value}\r\n" for name, value in (headers or {}).items())
    request = f"GET {target} HTTP/1.1\r\nHost: x\r\n{lines}\r\n".encode()
    reader = Http1Reader(send_request(host, port, request))
    reader.socket.recv(1, socket.MSG_PEEK)
    return reader


def http2_reader(port: int, target: str, headers: Mapping[str, str] | None = None,
                 host: str = "127.0.0.1", streams: int = 1) -> Http2Reader:
    """Sends the same GET on each stream. Names and values must be shorter than 127 bytes."""
    fields = {":method": "GET", ":scheme": "http", ":path": target, ":authority": "x",
              **(headers or {})}
    head = b"".join(h2.literal(name.lower(), value) for name, value in fields.items())
    return Http2Reader(port, head, b"", streams, host)


def grpc_reader(port: int, method: str, message: bytes, metadata: Mapping[str, str] | None = None,
                host: str = "127.0.0.1") -> Http2Reader:
    """Calls a unary or server-streaming method, such as `/package.Service/Get`."""
    head = h2.request_headers(method) + b"".join(
        h2.literal(name, value) for name, value in (metadata or {}).items())
    return Http2Reader(port, head, b"\0" + struct.pack("!I", len(message)) + message, 1, host)
