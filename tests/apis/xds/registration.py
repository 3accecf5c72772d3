"""Registers backends as applications do: through a Nacos SDK, or through Consul's API."""

import contextlib
from collections.abc import Mapping
from typing import Any, Self

from apis.xds.nodes import Node
from clients.support.sdks import running


class NacosSdk(contextlib.ExitStack):
    """The SDK for Go. Its instances are ephemeral, so they end with it."""

    def __init__(self, node: Node) -> None:
        super().__init__()
        self._address = node.server.address

    def __enter__(self) -> Self:
        self.adapter = self.enter_context(running("go", self._address))
        return self

    def register(self, service: str, port: int, metadata: Mapping[str, str] | None = None,
                 weight: float = 1, group: str = "DEFAULT_GROUP") -> None:
        self._call("register", service, group, port, metadata=metadata, weight=weight,
                   healthy=True, enabled=True)

    def deregister(self, service: str, port: int) -> None:
        self._call("deregister", service, "DEFAULT_GROUP", port)

    def _call(self, operation: str, service: str, group: str, port: int, **fields: object) -> None:
        # A connection holds one instance of a service, so each backend has its own client.
        assert self.adapter.call(operation, str(port), service=service, group=group, instance={
            "ip": "127.0.0.1", "port": port, "ephemeral": True, **fields})


def register_in_consul(node: Node, service: str, name: str, port: int, **more: Any) -> None:
    node.consul.put("/v1/catalog/register", {
        "Node": f"host-{name}", "Address": "127.0.0.1", **more,
        "Service": {"Service": service, "Port": port, "Meta": {"version": name}}})


def deregister_in_consul(node: Node, name: str) -> None:
    node.consul.put("/v1/catalog/deregister", {"Node": f"host-{name}"})
