"""Finds out whether a node refuses an HTTP request or a gRPC call."""

import re
import subprocess

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_curl import framed
from harness.support.http_client import Response
from system.strict.fixtures import FullNode, strict_node


def is_refusal(answer: Response) -> bool:
    return answer.status in (401, 403)


def grpc_status(method: str, token: str, node: FullNode | None = None) -> str:
    """By nghttp, because curl can miss a status that arrives before it has sent its request."""
    frames = subprocess.run(
        ["nghttp", "--null-out", "--verbose", f"--timeout={MAX_WAIT_S}", "--data=-",
         "--header=content-type: application/grpc", "--header=te: trailers",
         *([f"--header=authorization: Bearer {token}"] if token else []),
         f"http://127.0.0.1:{(node or strict_node()).shared.grpc_port}/{method}"],
        input=framed(b""), capture_output=True, check=False).stdout.decode()
    status = re.search(r"\) grpc-status: (\d+)", frames)
    assert status, f"{method}: no gRPC status in:\n{frames}"
    return status[1]
