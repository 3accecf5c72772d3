"""gRPC's own Python client, with stubs that are generated from our proto."""

import functools
from typing import Any

import grpc

from apis.conflux.shared import RUNNING
from harness.support.api_nodes import Node
from harness.support.grpc_stubs import generate

pb, stubs = generate("conflux_v1")


@functools.cache
def _channel(port: int) -> Any:
    # A window that does not grow, so that a reader can fall behind.
    return RUNNING.enter_context(grpc.insecure_channel(
        f"127.0.0.1:{port}", [("grpc.http2.bdp_probe", 0), ("grpc.enable_http_proxy", 0)]))


def stub(node: Node, service: str) -> Any:
    return getattr(stubs, f"{service}ServiceStub")(_channel(node.grpc_port))


def identifier(key: str) -> dict[str, str]:
    return dict(zip(("tenant", "app", "env", "config_name"), key.split("/"), strict=False))
