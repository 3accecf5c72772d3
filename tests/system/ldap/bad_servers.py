"""Servers on loopback that do not do what a directory does."""

import contextlib
import socket
import threading
from typing import Self


class Silent:
    """Takes connections and says nothing."""

    def __init__(self) -> None:
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"ldap://127.0.0.1:{self._listener.getsockname()[1]}"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._listener.close()

    def connections(self) -> int:
        """Since it was asked last."""
        self._listener.setblocking(False)
        count = 0
        with contextlib.suppress(BlockingIOError):
            while True:
                self._listener.accept()[0].close()
                count += 1
        return count


class _OneClient(Silent):
    """Serves the first connection by a thread; those behind it are counted."""

    def __init__(self) -> None:
        super().__init__()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        client = self._listener.accept()[0]
        with client, contextlib.suppress(ConnectionError):
            self._serve(client)

    def _serve(self, client: socket.socket) -> None:
        raise NotImplementedError

    def more_connections(self) -> int:
        self._thread.join(20)
        assert not self._thread.is_alive(), "the client is still there"
        return self.connections()


class Dripping(_OneClient):
    """Begins an answer that never ends, a byte at a time."""

    def _serve(self, client: socket.socket) -> None:
        client.recv(65536)
        client.sendall(b"\x30\x84\x00\x0f\xff\xff")
        pause = threading.Event()
        while not pause.wait(0.01):
            client.sendall(b"\x00")


class Cutting(_OneClient):
    """Stands before a real directory, and is gone after its first answer."""

    def __init__(self, port: int) -> None:
        self._port = port
        super().__init__()

    def _serve(self, client: socket.socket) -> None:
        with socket.create_connection(("127.0.0.1", self._port)) as directory:
            directory.sendall(client.recv(65536))
            client.sendall(directory.recv(65536))
