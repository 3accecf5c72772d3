"""Clients of the APIs that only read: DNS and xDS. They return the ports of a service."""

import contextlib
import re

from harness.support.commands import attempt
from harness.support.grpc_connection import DATA, END_STREAM, HEADERS, RESET, GrpcConnection
from harness.support.grpc_curl import framed
from harness.support.nacos_payload import field
from system.procedures.sites import MAX_WAIT_S

DNS_PORT, XDS_PORT = 8600, 15010
DISCOVERY = "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources"
ENDPOINTS = b"type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
# The fields `address` and `port_value` of Envoy's SocketAddress.
SOCKET_ADDRESS = re.compile(rb"\x12\x09127\.0\.0\.1\x18([\x80-\xff]*[\x00-\x7f])")


def dns_ports(host: str, service: str) -> set[int]:
    done = attempt("dig", f"@{host}", "-p", DNS_PORT, "+tcp", "+short",
                   f"{service}.svc.muster.local", "SRV", timeout_s=MAX_WAIT_S)
    if done.returncode:
        raise OSError(f"dig: {done.stdout.strip()}")
    return {int(line.split()[2]) for line in done.stdout.splitlines()}


class XdsConnection(GrpcConnection):
    def _register(self) -> None:
        """Only Nacos' clients register."""

    def first_response(self, request: bytes) -> bytes:
        self._send(1, DISCOVERY, 0, framed(request))
        received = b""
        while len(received) < 5 or len(received) < 5 + int.from_bytes(received[1:5], "big"):
            kind, flags, stream, payload = self._read_frame()
            if stream == 1 and (kind == RESET or (kind == HEADERS and flags & END_STREAM)):
                raise OSError("the xDS stream ended without a response")
            if stream == 1 and kind == DATA:
                received += payload
        return received[5:]


def xds_ports(host: str, service: str, authorization: str) -> set[int]:
    metadata = field(1, field(1, b"AUTHORIZATION") + field(2, field(3, authorization.encode())))
    node = field(1, b"procedures") + field(3, metadata)
    with contextlib.closing(XdsConnection(host, XDS_PORT)) as connection:
        response = connection.first_response(
            field(2, node) + field(3, service.encode()) + field(4, ENDPOINTS))
    return {sum((byte & 0x7F) << 7 * at for at, byte in enumerate(varint))
            for varint in SOCKET_ADDRESS.findall(response)}
