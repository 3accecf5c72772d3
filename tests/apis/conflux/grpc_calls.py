"""Calls Conflux's unary gRPC methods."""

from collections.abc import Sequence
from typing import Any

from apis.conflux.shared import Config
from apis.conflux.stubs import identifier, pb, stub
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_stubs import bearer


def call(config: Config, method: str, *, token: str = "", key: str = "",
         metadata: Sequence[tuple[str, str]] = (), **fields: Any) -> Any:
    request = getattr(pb, f"{method}ConfigRequest")(
        identifier=identifier(key or config.path), **fields)
    service = stub(config.node, "Config" if method == "Fetch" else "Management")
    return getattr(service, f"{method}Config")(request, timeout=MAX_WAIT_S,
                                               metadata=[*metadata, *bearer(token)])
