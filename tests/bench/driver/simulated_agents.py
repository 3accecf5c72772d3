"""Host agents that exist only on the wire; see proto/agents/agents.proto.

HTTP/2 is written by hand, because the agents share the cores with the nodes. The nodes'
windows are not tracked, because they last for thousands of heartbeats."""

import asyncio
import collections
import contextlib
import itertools
import json
import random
import socket
import threading
import uuid
from collections.abc import Iterator, Sequence

from harness.support.grpc_connection import (
    ACK,
    DATA,
    END_HEADERS,
    END_STREAM,
    GOAWAY,
    HEADERS,
    PING,
    PREFACE,
    RESET,
    SETTINGS,
    WINDOW,
    request_headers,
)
from harness.support.nacos_payload import field

HEARTBEAT_S = 2
ACK_TIMEOUT_S, GIVE_UP_S = 1.5, 4
CHECK_TYPES = ("http", "tcp", "ttl")
HOSTS_PER_SERVICE = 50
MOVES_AT_ONCE = 200
WATCH_STREAM = 1
FRAME_HEAD_BYTES, GRPC_HEAD_BYTES = 9, 5
# The tags of `Ack.fingerprint` and `SyncResponse.fingerprint`, and `Ack.should_move` when set.
FINGERPRINT_TAG, SHOULD_MOVE = b"\x09", b"\x10\x01"


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + payload


def message_frame(stream: int, message: bytes, flags: int = 0) -> bytes:
    return frame(DATA, flags, stream, b"\0" + len(message).to_bytes(4) + message)


def call_frames(method: str, stream: int, message: bytes, flags: int = 0) -> bytes:
    headers = request_headers(f"/muster.agents.wire.Agents/{method}")
    return frame(HEADERS, END_HEADERS, stream, headers) + message_frame(stream, message, flags)


HEARTBEAT = message_frame(WATCH_STREAM, b"")


def split_fingerprint(message: bytes) -> tuple[bytes, bytes]:
    """Also returns the fields after it. The nodes write fields in the order of their numbers."""
    return (message[1:9], message[9:]) if message.startswith(FINGERPRINT_TAG) else (b"", message)


def services_of(number: int) -> bytes:
    """The field `services` of a host's SyncRequest."""
    encoded = b""
    for port, check_type in enumerate(CHECK_TYPES, 8000):
        name = f"{check_type}-{number // HOSTS_PER_SERVICE}"
        service = {"ID": name, "Service": name, "Tags": ["v1"], "Port": port,
                   "Meta": {"team": "bench"}, "Weights": {"Passing": 1, "Warning": 1}}
        check = {"CheckID": f"service:{name}", "Name": f"Service '{name}' check",
                 "Status": "passing", "Output": "OK", "Type": check_type}
        encoded += field(4, field(1, json.dumps(service).encode())
                         + field(3, field(1, json.dumps(check).encode())))
    return encoded


class Link:
    """A connection with its Watch stream."""

    def __init__(self, agent: SimulatedAgent, port: int) -> None:
        self.agent, self.port, self.loop = agent, port, agent.fleet.loop
        self.heartbeat_at, self.is_waiting, self.should_move = self.loop.time(), True, False
        self.is_syncing = False
        self._last_stream, self._received = WATCH_STREAM, b""
        self._socket = socket.socket()
        self._socket.setblocking(False)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._socket.connect_ex(("127.0.0.1", port))
        self.loop.add_writer(self._socket, self._begin)

    def _begin(self) -> None:
        self.loop.remove_writer(self._socket)
        self.loop.add_reader(self._socket, self._read)
        self._send(PREFACE + frame(SETTINGS, 0, 0)
                   + call_frames("Watch", WATCH_STREAM, self.agent.identity))

    def _send(self, frames: bytes) -> None:
        with contextlib.suppress(ConnectionError):  # The next read reports it.
            self._socket.sendall(frames)

    def send_heartbeat(self) -> None:
        self.heartbeat_at, self.is_waiting = self.loop.time(), True
        self._send(HEARTBEAT)

    def send_sync(self, request: bytes) -> None:
        self._last_stream += 2
        self.is_syncing = True
        self._send(call_frames("Sync", self._last_stream, request, END_STREAM))

    def close(self) -> None:
        self.loop.remove_reader(self._socket)
        self.loop.remove_writer(self._socket)
        self._socket.close()

    def _read(self) -> None:
        try:
            chunk = self._socket.recv(1 << 14)
        except ConnectionError:
            chunk = b""
        if not chunk:
            self.agent.on_end(self)
        self._received += chunk
        while len(data := self._received) >= FRAME_HEAD_BYTES and self._socket.fileno() >= 0:
            end = FRAME_HEAD_BYTES + int.from_bytes(data[:3])
            if len(data) < end:
                return
            self._received = data[end:]
            self._on_frame(data[3], data[4], int.from_bytes(data[5:9]), data[9:end])

    def _on_frame(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        is_last = kind == RESET or (kind == HEADERS and flags & END_STREAM)
        if kind == DATA and stream == WATCH_STREAM:
            fingerprint, rest = split_fingerprint(payload[GRPC_HEAD_BYTES:])
            self.is_waiting, self.should_move = False, rest.startswith(SHOULD_MOVE)
            # The real agent's gRPC library sends these after every Ack, which costs a node a read.
            credit = len(payload).to_bytes(4)
            self._send(frame(WINDOW, 0, WATCH_STREAM, credit) + frame(WINDOW, 0, 0, credit))
            self.agent.on_ack(self, fingerprint)
        elif kind == DATA and payload:
            self.is_syncing = False
            self.agent.on_synced(*split_fingerprint(payload[GRPC_HEAD_BYTES:]))
        elif kind == GOAWAY or (is_last and stream == WATCH_STREAM):
            self.agent.on_end(self)
        elif is_last and self.is_syncing and stream == self._last_stream:
            self.is_syncing = False
            self.agent.fleet.counts["failed syncs"] += 1
        elif kind in (SETTINGS, PING) and not flags & ACK:
            self._send(frame(kind, ACK, 0, payload if kind == PING else b""))


class SimulatedAgent:
    """Follows the rules of tools/agent/cluster_link.cpp and catalog_sync.cpp. To need only one
    timer, it notices a late Ack and repeats a failed attempt when its next heartbeat is due."""

    def __init__(self, fleet: Fleet, number: int) -> None:
        self.fleet, self.name = fleet, f"host-{number}"
        address = f"127.1.{number // 250}.{number % 250 + 1}".encode()
        self.identity = field(1, field(1, self.name.encode()) + field(2, str(uuid.uuid4()).encode())
                              + field(3, address))
        tagged = b"".join(field(3, field(1, tag) + field(2, address))
                          for tag in (b"lan", b"lan_ipv4", b"wan", b"wan_ipv4"))
        self._sync_request = self.identity + tagged + services_of(number) + field(6, b"simulated")
        self.current: Link | None = None
        self._attempt: Link | None = None
        self._untried: list[int] = []
        self.fingerprint: bytes | None = None
        self._synced_at = 0.0
        self.is_dead = False

    def tick(self, due: float) -> None:
        if self.is_dead:
            return
        loop, current = self.fleet.loop, self.current
        loop.call_at(due + HEARTBEAT_S, self.tick, due + HEARTBEAT_S)
        if self._attempt and loop.time() - self._attempt.heartbeat_at >= GIVE_UP_S:
            self.on_end(self._attempt)
        if not self._attempt and (not current or current.should_move or self._is_ack_late()):
            self._search()
        if current and not current.is_waiting:
            current.send_heartbeat()

    def _is_ack_late(self) -> bool:
        return bool(self.current and self.current.is_waiting
                    and self.fleet.loop.time() - self.current.heartbeat_at >= ACK_TIMEOUT_S)

    def _search(self) -> None:
        others = [port for port in self.fleet.ports
                  if not self.current or port != self.current.port]
        self._untried = random.sample(others, len(others))
        self._try_next()

    def _try_next(self) -> None:
        self._attempt = Link(self, self._untried.pop()) if self._untried else None

    def move_to(self, port: int) -> None:
        if self.current and self.current.port != port:
            self.close()
            self.current, self._attempt = None, Link(self, port)

    def on_end(self, link: Link) -> None:
        link.close()
        if link is self._attempt:
            self._try_next()
            return
        self.current = None
        if not self._attempt:
            self._search()

    def on_ack(self, link: Link, fingerprint: bytes) -> None:
        self.fleet.counts["acks"] += 1
        if link is self._attempt:
            if self.current and not self._is_ack_late() and (
                    link.should_move or not self.current.should_move):
                self.on_end(link)
                return
            if self.current:
                self.current.close()
            self.current, self._attempt = link, None
            self.fleet.counts["connections"] += 1
        if (fingerprint != self.fingerprint and link.heartbeat_at > self._synced_at
                and not link.is_syncing):
            self.fleet.counts["syncs"] += 1
            link.send_sync(self._sync_request)

    def on_synced(self, fingerprint: bytes, refusals: bytes) -> None:
        assert not refusals, refusals
        self.fingerprint, self._synced_at = fingerprint, self.fleet.loop.time()

    def close(self) -> None:
        for link in filter(None, (self.current, self._attempt)):
            link.close()


class Fleet:
    """`counts` has the agents' events by name. `ports` are agent ports on 127.0.0.1."""

    def __init__(self, size: int, ports: Sequence[int]) -> None:
        self.ports, self.loop = ports, asyncio.new_event_loop()
        self.counts: collections.Counter[str] = collections.Counter()
        self.agents = [SimulatedAgent(self, number) for number in range(size)]

    def spread_evenly(self) -> bool:
        """Returns whether that is done. Agents leave a busy leader, which would flatter it."""
        misplaced = [(agent, port) for agent, port in zip(self.agents, itertools.cycle(self.ports))
                     if not (link := agent.current) or link.port != port]
        for agent, port in misplaced[:MOVES_AT_ONCE]:
            self.loop.call_soon_threadsafe(agent.move_to, port)
        return not misplaced

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """The heartbeats are spread evenly, so the nodes cannot handle them in batches."""
        began = self.loop.time()
        for number, agent in enumerate(self.agents):
            due = began + HEARTBEAT_S * number / len(self.agents)
            self.loop.call_at(due, agent.tick, due)
        thread = threading.Thread(target=self.loop.run_forever)
        thread.start()
        try:
            yield
        finally:
            self.loop.call_soon_threadsafe(self.loop.stop)
            thread.join()
            for agent in self.agents:
                agent.close()
            self.loop.close()
