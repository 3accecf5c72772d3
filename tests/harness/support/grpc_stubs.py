"""Generates and calls stubs of gRPC's own Python client."""

import functools
import importlib
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grpc
from grpc_tools import protoc

from harness.support.server import ROOT


@functools.cache
def generate(name: str) -> tuple[Any, Any]:
    """The modules with the messages and the stubs of proto/doors/NAME.proto."""
    with tempfile.TemporaryDirectory(prefix="muster-stubs-") as folder:
        assert protoc.main(["protoc", f"-I{ROOT}/proto/doors", f"--python_out={folder}",
                            f"--grpc_python_out={folder}", f"{name}.proto",
                            f"-I{Path(protoc.__file__).with_name('_proto')}"]) == 0
        sys.path.append(folder)
        return importlib.import_module(f"{name}_pb2"), importlib.import_module(f"{name}_pb2_grpc")


def bearer(token: str) -> list[tuple[str, str]]:
    return [("authorization", f"Bearer {token}")] if token else []


def code_of(call: Callable[..., Any], *args: Any, **more: Any) -> str:
    try:
        call(*args, **more)
    except grpc.RpcError as failure:
        return str(failure.code().name)
    return "OK"
