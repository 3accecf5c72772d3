"""Our gRPC server with gRPC's own test service (server.cpp), as a process."""

import subprocess
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = ROOT / "build/release/grpc-interop-server"


class Counts(NamedTuple):
    answered: int  # unary calls that succeeded
    streams: int  # that are open
    connections: int  # that had a call since the last counts


class InteropServer:
    def __init__(self, certificate: Path, key: Path) -> None:
        # The server must ignore SIGPIPE as musterd does, so it inherits that from Python.
        self._process = subprocess.Popen(
            [PROGRAM, certificate, key], text=True, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, restore_signals=False)
        self.port = int(self._line())

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def counts(self) -> Counts:
        assert self._process.stdin
        self._process.stdin.write("\n")
        self._process.stdin.flush()
        return Counts(*map(int, self._line().split()))

    def stop(self) -> int:
        """The exit code. It ends with its input."""
        self._process.communicate(timeout=20)
        return self._process.returncode

    def kill(self) -> None:
        if self._process.poll() is None:
            self._process.kill()
            self._process.wait()

    def _line(self) -> str:
        assert self._process.stdout
        line = self._process.stdout.readline()
        assert line, f"the server ended with {self._process.wait()}"
        return line
