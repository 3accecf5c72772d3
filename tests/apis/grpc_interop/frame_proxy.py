"""A TCP proxy on this machine that counts the HTTP/2 frames which pass it."""

import enum
import socket
import threading
from collections import Counter

PREFACE_BYTES = 24
HEAD_BYTES = 9
HEADERS, RESET, PING, GOAWAY = 1, 3, 6, 7
MAX_WAIT_S = 20


class Side(enum.Enum):
    CLIENT = "client"
    SERVER = "server"


class FrameReader:
    """Finds the type of each frame in what one side sends."""

    def __init__(self, skip: int) -> None:
        self._skip, self._head = skip, b""

    def types(self, data: bytes) -> list[int]:
        found, at = [], 0
        while at < len(data):
            if self._skip:
                step = min(self._skip, len(data) - at)
                self._skip -= step
                at += step
                continue
            piece = data[at:at + HEAD_BYTES - len(self._head)]
            self._head += piece
            at += len(piece)
            if len(self._head) == HEAD_BYTES:
                found.append(self._head[3])
                self._skip, self._head = int.from_bytes(self._head[:3], "big"), b""
        return found


class FrameProxy:
    """Without TLS. `frames` are (who sent it, type); `connections` were ever made."""

    def __init__(self, target: int, port: int = 0) -> None:
        self.frames: Counter[tuple[Side, int]] = Counter()
        self.connections = 0
        self._target = target
        self._changed = threading.Condition()
        self._sent = self._silent_until = 0
        self._sockets: list[socket.socket] = []
        self._listener = socket.create_server(("127.0.0.1", port))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def hold_answers(self, size: int) -> None:
        """Nothing comes from the server any more until clients have sent so many bytes."""
        with self._changed:
            self._silent_until = self._sent + size

    def count(self, side: Side, kind: int) -> int:
        with self._changed:
            return self.frames[side, kind]

    def close(self) -> None:
        self._listener.close()
        for each in self._sockets:
            each.close()

    def __enter__(self) -> FrameProxy:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
                server = socket.create_connection(("127.0.0.1", self._target))
            except OSError:
                return  # closed, or the server is gone
            self._sockets += [client, server]
            self.connections += 1
            for each in (client, server):
                each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for side, source, sink in ((Side.CLIENT, client, server),
                                       (Side.SERVER, server, client)):
                threading.Thread(target=self._pass_on, args=(side, source, sink),
                                 daemon=True).start()

    def _pass_on(self, side: Side, source: socket.socket, sink: socket.socket) -> None:
        reader = FrameReader(PREFACE_BYTES if side is Side.CLIENT else 0)
        try:
            while data := source.recv(1 << 18):
                with self._changed:
                    self.frames.update((side, kind) for kind in reader.types(data))
                    if side is Side.CLIENT:
                        self._sent += len(data)
                        self._changed.notify_all()
                    elif not self._changed.wait_for(lambda: self._sent >= self._silent_until,
                                                    MAX_WAIT_S):
                        break  # the client waits, too
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # one of both has gone
