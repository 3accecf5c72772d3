"""gRPC's own Python client, with stubs that are generated from our proto."""

import functools
import importlib
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grpc

from apis.conflux.shared import RUNNING, folder
from harness.support.api_nodes import Node

PROTOS = Path(__file__).resolve().parents[3] / "proto" / "doors"


@functools.cache
def messages() -> Any:
    out = folder() / "stubs"
    out.mkdir()
    subprocess.run(["protoc", f"-I{PROTOS}", f"--python_out={out}", f"--grpc_out={out}",
                    f"--plugin=protoc-gen-grpc={shutil.which('grpc_python_plugin')}",
                    "conflux_v1.proto"], check=True)
    sys.path.append(str(out))
    return importlib.import_module("conflux_v1_pb2")


@functools.cache
def _channel(port: int) -> Any:
    # A window that does not grow, so that a reader can fall behind.
    return RUNNING.enter_context(grpc.insecure_channel(
        f"127.0.0.1:{port}", [("grpc.http2.bdp_probe", 0), ("grpc.enable_http_proxy", 0)]))


def stub(node: Node, service: str) -> Any:
    messages()
    stubs = importlib.import_module("conflux_v1_pb2_grpc")
    return getattr(stubs, f"{service}ServiceStub")(_channel(node.grpc_port))


def identifier(key: str) -> dict[str, str]:
    return dict(zip(("tenant", "app", "env", "config_name"), key.split("/"), strict=False))


def bearer(token: str) -> list[tuple[str, str]]:
    return [("authorization", f"Bearer {token}")] if token else []


def code_of(call: Callable[..., Any], *args: Any, **more: Any) -> str:
    try:
        call(*args, **more)
    except grpc.RpcError as failure:
        return str(failure.code().name)
    return "OK"
