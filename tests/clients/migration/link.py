"""A route to the old system that only the bridge uses."""

import contextlib
import socket
import threading
import time
from collections.abc import Iterator

from harness.support.server import SDK_OFFSET, free_port

HOST = "127.0.0.1"


class Link:
    """Forwards a port, and the gRPC port above it, until the process ends."""

    def __init__(self, target: int, grpc_target: int = 0) -> None:
        port = free_port()
        self.address = f"{HOST}:{port}"
        self._targets = {0: target, SDK_OFFSET: grpc_target or target + SDK_OFFSET}
        self._grpc_clients: list[socket.socket] = []
        self._delay_s = 0.0
        self._is_up = threading.Event()
        self._is_up.set()
        for offset in self._targets:
            listener = socket.create_server((HOST, port + offset))
            threading.Thread(target=self._accept, args=(listener, offset), daemon=True).start()

    @contextlib.contextmanager
    def cut(self) -> Iterator[None]:
        """As when packets are lost, nobody gets an error, and what was sent arrives afterward."""
        self._is_up.clear()
        try:
            yield
        finally:
            self._is_up.set()

    @contextlib.contextmanager
    def delayed(self, seconds: float) -> Iterator[None]:
        """Delays each response."""
        self._delay_s = seconds
        try:
            yield
        finally:
            self._delay_s = 0.0

    def redirect_grpc(self, target: int) -> None:
        """Also ends the open gRPC connections."""
        self._targets[SDK_OFFSET] = target
        while self._grpc_clients:
            with contextlib.suppress(OSError):
                self._grpc_clients.pop().shutdown(socket.SHUT_RDWR)

    def _accept(self, listener: socket.socket, offset: int) -> None:
        while True:
            client = listener.accept()[0]
            if offset == SDK_OFFSET:
                self._grpc_clients.append(client)
            threading.Thread(target=self._forward, args=(client, self._targets[offset]),
                             daemon=True).start()

    def _forward(self, client: socket.socket, target: int) -> None:
        self._is_up.wait()
        with (client, contextlib.suppress(OSError),
              socket.create_connection((HOST, target)) as server):
            responses = threading.Thread(target=self._copy, args=(server, client, True),
                                         daemon=True)
            responses.start()
            self._copy(client, server)
            responses.join()

    def _copy(self, source: socket.socket, target: socket.socket,
              is_response: bool = False) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                if is_response and self._delay_s:
                    time.sleep(self._delay_s)
                self._is_up.wait()
                target.sendall(data)
        self._is_up.wait()
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)
