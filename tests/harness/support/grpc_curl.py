"""Single gRPC calls by curl, for tests that should not need gRPC's own packages."""

import email
import http.client
import struct
import subprocess
from collections.abc import Mapping

from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import Response


def command(port: int, method: str, headers: Mapping[str, str]) -> list[str]:
    """Takes the framed request on standard input, and prints the framed responses."""
    fields = {"Content-Type": "application/grpc", "TE": "trailers", **headers}
    return ["curl", "--silent", "--no-buffer", "--noproxy", "*", "--http2-prior-knowledge",
            "--max-time", str(MAX_WAIT_S), "--data-binary", "@-",
            *(word for name, value in fields.items() for word in ("-H", f"{name}: {value}")),
            f"http://127.0.0.1:{port}{method}"]


def framed(message: bytes) -> bytes:
    return struct.pack("!BI", 0, len(message)) + message


def call_grpc(port: int, method: str, message: bytes, headers: Mapping[str, str]) -> Response:
    """The status is 200 for OK, 503 for UNAVAILABLE, and 500 for other codes; the header
    `grpc-status` has the code itself. OSError if the call ends without one."""
    done = subprocess.run([*command(port, method, headers), "--dump-header", "/dev/stderr"],
                          input=framed(message), capture_output=True, check=False)
    # The first line is HTTP's status, and an empty line separates headers from trailers.
    lines = [line for line in done.stderr.decode().splitlines()[1:] if line]
    fields = email.message_from_string("\n".join(lines), http.client.HTTPMessage)
    if fields["grpc-status"] is None:
        raise OSError(f"{method}: no gRPC status; curl exited with {done.returncode}")
    return Response({"0": 200, "14": 503}.get(fields["grpc-status"], 500), fields, done.stdout[5:])
