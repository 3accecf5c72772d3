"""A discovery stream that decodes every response with the official definitions."""

import importlib
import queue
import threading
from collections.abc import Callable, Mapping
from typing import Any, Self

import grpc
from envoy.service.discovery.v3 import discovery_pb2
from google.protobuf import descriptor_pool, json_format, message_factory, unknown_fields

from harness.support.api_nodes import MAX_WAIT_S

for module in ("config.cluster.v3.cluster", "config.listener.v3.listener",
               "extensions.filters.http.fault.v3.fault", "extensions.filters.http.router.v3.router",
               "extensions.filters.network.http_connection_manager.v3.http_connection_manager",
               "extensions.load_balancing_policies.least_request.v3.least_request",
               "extensions.load_balancing_policies.round_robin.v3.round_robin",
               "extensions.load_balancing_policies.wrr_locality.v3.wrr_locality",
               "extensions.retry.host.previous_hosts.v3.previous_hosts",
               "extensions.retry.priority.previous_priorities.v3.previous_priorities_config",
               "extensions.upstreams.http.v3.http_protocol_options"):
    importlib.import_module(f"envoy.{module}_pb2")

CDS, EDS, LDS, RDS = (f"type.googleapis.com/envoy.config.{name}" for name in (
    "cluster.v3.Cluster", "endpoint.v3.ClusterLoadAssignment", "listener.v3.Listener",
    "route.v3.RouteConfiguration"))
ADS = "/envoy.service.discovery.v3.AggregatedDiscoveryService/"


def unpack(packed: Any) -> Any:
    found = descriptor_pool.Default().FindMessageTypeByName(packed.type_url.split("/")[1])
    return message_factory.GetMessageClass(found).FromString(packed.value)


def assert_known(message: Any) -> None:
    """No field at any depth is unknown. Istio has no official definitions here."""
    name = message.DESCRIPTOR.full_name
    assert not len(unknown_fields.UnknownFieldSet(message)), f"unknown fields in {name}"
    if name == "google.protobuf.Any":
        if "/istio." not in message.type_url:
            assert_known(unpack(message))
        return
    for field, value in message.ListFields():
        if field.message_type is not None:
            items = (value.values() if isinstance(value, Mapping)
                     else value if field.is_repeated else [value])
            for item in items:
                if hasattr(item, "DESCRIPTOR"):
                    assert_known(item)


def resources_in(response: Any) -> dict[str, Any]:
    """By name, in Envoy's JSON form."""
    packed = [getattr(one, "resource", one) for one in response.resources]
    found = [json_format.MessageToDict(unpack(one), preserving_proto_field_name=True)
             for one in packed]
    return {one.get("name") or one["cluster_name"]: one for one in found}


def endpoints_in(assignment: Any) -> dict[int, Any]:
    """By port, each with the fields of its locality."""
    return {one["endpoint"]["address"]["socket_address"]["port_value"]: {**group, **one}
            for group in assignment.get("endpoints", []) for one in group["lb_endpoints"]}


class Stream:
    def __init__(self, port: int, delta: bool = False, node: Mapping[str, Any] | None = None,
                 method: str = "", headers: Mapping[str, str] | None = None,
                 host: str = "127.0.0.1") -> None:
        self.request_type, response_type = (
            (discovery_pb2.DeltaDiscoveryRequest, discovery_pb2.DeltaDiscoveryResponse) if delta
            else (discovery_pb2.DiscoveryRequest, discovery_pb2.DiscoveryResponse))
        self.delta = delta
        self._node: Any = {"id": "raw", **(node or {})}
        self._requests: queue.Queue[Any] = queue.Queue()
        self._responses: queue.Queue[Any] = queue.Queue()
        self._channel = grpc.insecure_channel(f"{host}:{port}",
                                              [("grpc.max_receive_message_length", -1)])
        path = method or f"{ADS}{'Delta' if delta else 'Stream'}AggregatedResources"
        self._call = self._channel.stream_stream(
            path, self.request_type.SerializeToString, response_type.FromString)(
                iter(self._requests.get, None), metadata=list((headers or {}).items()))
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        try:
            for response in self._call:
                self._responses.put(response)
        except grpc.RpcError as problem:
            self._responses.put(problem)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._requests.put(None)
        self._channel.close()

    def send(self, type_url: str, names: list[str] | None = None, **fields: Any) -> None:
        key = "resource_names_subscribe" if self.delta else "resource_names"
        given = {"type_url": type_url, key: names or [], "node": self._node, **fields}
        self._requests.put(json_format.ParseDict(given, self.request_type()))
        self._node = None

    def _next(self) -> Any:
        try:
            return self._responses.get(timeout=MAX_WAIT_S)
        except queue.Empty:
            raise AssertionError("no response") from None

    def receive(self) -> Any:
        response = self._next()
        assert not isinstance(response, grpc.RpcError), response
        assert_known(response)
        return response

    def ask(self, type_url: str, names: list[str] | None = None, **fields: Any) -> Any:
        self.send(type_url, names, **fields)
        response = self.receive()
        assert response.type_url == type_url, response
        return response

    def is_silent(self) -> bool:
        """Responses keep their order, so two round trips show that nothing else was due."""
        return all(not self.ask("type.googleapis.com/envoy.service.runtime.v3.Runtime").resources
                   for _ in range(2))

    def until(self, type_url: str, names: list[str],
              holds: Callable[[dict[str, Any]], object]) -> dict[str, Any]:
        """Subscribes in state-of-the-world mode, and acknowledges until the condition holds."""
        known: dict[str, Any] = {}
        self.send(type_url, names)
        while True:
            response = self.receive()
            if response.type_url != type_url:
                continue
            known = ({} if type_url in (CDS, LDS) else known) | resources_in(response)
            self.send(type_url, names, response_nonce=response.nonce)
            if holds(known):
                return known

    def failure(self) -> tuple[grpc.StatusCode, str]:
        while not isinstance(found := self._next(), grpc.RpcError):
            pass
        return found.code(), found.details()
