"""A route to the old system that only the bridge uses."""

import contextlib
import socket
import threading
from collections.abc import Iterator

from harness.support.server import SDK_OFFSET, free_port

HOST = "127.0.0.1"


class Link:
    """Forwards a port, and the gRPC port above it, until the process ends."""

    def __init__(self, target: int) -> None:
        port = free_port()
        self.address = f"{HOST}:{port}"
        self._is_up = threading.Event()
        self._is_up.set()
        for offset in (0, SDK_OFFSET):
            listener = socket.create_server((HOST, port + offset))
            threading.Thread(target=self._accept, args=(listener, target + offset),
                             daemon=True).start()

    @contextlib.contextmanager
    def cut(self) -> Iterator[None]:
        """As when packets are lost, nobody gets an error, and what was sent arrives afterward."""
        self._is_up.clear()
        try:
            yield
        finally:
            self._is_up.set()

    def _accept(self, listener: socket.socket, target: int) -> None:
        while True:
            threading.Thread(target=self._forward, args=(listener.accept()[0], target),
                             daemon=True).start()

    def _forward(self, client: socket.socket, target: int) -> None:
        self._is_up.wait()
        with (client, contextlib.suppress(OSError),
              socket.create_connection((HOST, target)) as server):
            responses = threading.Thread(target=self._copy, args=(server, client), daemon=True)
            responses.start()
            self._copy(client, server)
            responses.join()

    def _copy(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                self._is_up.wait()
                target.sendall(data)
        self._is_up.wait()
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)
