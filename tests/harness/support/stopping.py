"""Ends servers with SIGTERM and checks the exit code. Only then does a sanitizer look for leaks."""

import contextlib
from collections.abc import Iterable
from typing import Any

from harness.support.server import Server

# A sanitized server on a busy machine starts and stops slowly.
TIMEOUT_S = 120


def stop_cleanly(servers: Iterable[Server]) -> None:
    """A server that has already ended must have been killed by the test, or exited with 0."""
    servers = list(servers)
    for server in filter(Server.running, servers):
        server.process.terminate()
    for server in servers:
        allowed = (0,) if server.running() else (0, -9)
        code = server.stop(TIMEOUT_S)
        assert code in allowed, f"{server.name} exited with {code}:\n{server.log_tail()}"


class CheckedServer(Server):
    """Must stop cleanly at the end of a `with` block that raised nothing."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**{"ready_s": TIMEOUT_S, **options})

    def __exit__(self, *problem: object) -> None:
        with contextlib.closing(self):
            if problem[0] is None:
                stop_cleanly([self])
