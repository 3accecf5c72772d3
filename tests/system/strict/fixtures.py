"""Nodes with every API enabled, and data in each of them.

Everything stored is named NAME, which requests contain, and holds MARK, which they never do.
"""

import base64
import contextlib
import dataclasses
import functools
import json
import socket
import struct
import urllib.parse
from collections.abc import Mapping
from typing import Any

from apis.apollo.shared import USER, Portal, path_of
from harness.support.api_nodes import MAX_WAIT_S, Node, SharedNodes
from harness.support.consul_api import Api, ConsulPorts
from harness.support.http_client import Response
from harness.support.server import SDK_OFFSET, Server, free_port

RUNNING = SharedNodes()
NAME, MARK = "canary", "confidential"
PASSWORD = "Initial-pass-1"
MANAGEMENT = "5f0c8a52-3d0b-4f5e-9c55-0d6f1b7e2a41"
STRICT = {"security.mode": "strict", "security.initial-admin-password": PASSWORD,
          "consul.acl.tokens.initial-management": MANAGEMENT, "consul.acl.tokens.dns": MANAGEMENT}
ALL_APIS = {"storage.partitions": 2, "apollo.enabled": "true", "conflux.enabled": "true",
            "memquorum.enabled": "true", "prometheus.metrics.enabled": "true",
            "ai.mcp.registry.enabled": "true", "xds.enabled": "true",
            "k8s.sync.enabled": "true", "k8s.sync.service-account-dir": "/nonexistent",
            "federation.enabled": "true", "muster.datacenter": "dc1", "bridge.enabled": "true"}


@dataclasses.dataclass(frozen=True)
class FullNode:
    shared: Node
    # By the first word of a line of `--list-interfaces`, and "mcp" and "dns".
    ports: dict[str, int]

    @property
    def server(self) -> Server:
        return self.shared.server

    def call(self, api: str, request: str, body: Any = None,
             headers: Mapping[str, str] | None = None) -> Response:
        method, target = request.split(" ", 1)
        return Api(self.ports[api]).call(
            method, target, body, {"Content-Type": "application/json", **(headers or {})})


def start(settings: Mapping[str, object]) -> FullNode:
    consul = RUNNING.enter_context(contextlib.closing(ConsulPorts()))
    side, xds = free_port(), free_port()
    (node,) = RUNNING.start(1, {
        **ALL_APIS, **consul.settings, "console.port": side, "xds.port": xds,
        "ai.mcp.registry.port": side + SDK_OFFSET,
        "federation.port": xds + SDK_OFFSET, **settings}, "strict")
    node.server.wait_for_log("data in")
    return FullNode(node, {
        "http": node.server.port, "console": side, "mcp": side + SDK_OFFSET,
        "consul": consul.api.port, "dns": consul.dns_port,
        **dict.fromkeys(("apollo", "conflux", "memquorum"), node.http_port)})


def log_in(server: Server, password: str = PASSWORD, user: str = "nacos") -> str:
    """The token; empty if the login is refused."""
    answer = Api(server.port).call(
        "POST", f"/nacos/v3/auth/user/login?username={user}&password={password}")
    return answer.json["accessToken"] if answer.status == 200 else ""


def store_data(node: FullNode, token: str) -> None:
    """Through every API. Without a token it leaves out Apollo, whose Open API always needs one."""
    def must(api: str, request: str, body: Any = None) -> Any:
        secret = MANAGEMENT if api == "consul" else token
        answer = node.call(api, request, body,
                           {"Authorization": f"Bearer {secret}"} if token else {})
        assert answer.status in (200, 201), f"{api} {request}: {answer}"
        return answer

    metadata = urllib.parse.quote(json.dumps({"is": MARK}))
    must("http", f"POST /nacos/v1/cs/configs?dataId={NAME}&group=DEFAULT_GROUP&content={MARK}")
    must("http", f"POST /nacos/v1/ns/instance?serviceName={NAME}&ip=127.0.60.1&port=9"
                 f"&ephemeral=false&metadata={metadata}")
    must("http", f"PUT /nacos/v1/ns/cluster?serviceName={NAME}&clusterName=DEFAULT&checkPort=9"
                 "&useInstancePort4Check=true&healthChecker=%7B%22type%22:%22NONE%22%7D")
    must("http", f"PUT /nacos/v1/ns/health/instance?serviceName={NAME}&ip=127.0.60.1&port=9"
                 "&healthy=true")
    must("http", f"POST /nacos/v1/console/namespaces?customNamespaceId={NAME}&namespaceName={MARK}")
    must("consul", f"PUT /v1/kv/{NAME}", MARK)
    must("consul", "PUT /v1/catalog/register", {
        "Node": NAME, "Address": "127.0.60.2", "NodeMeta": {"is": MARK},
        "Service": {"Service": NAME, "Port": 9, "Meta": {"is": MARK}}})
    must("conflux", "POST /api/v1/mgt/configs", {
        "namespace": {"tenant": NAME, "app": NAME, "env": "e"}, "name": MARK, "content": MARK})
    must("memquorum", f"POST /api/v1/memory/users/{NAME}/keys/{NAME}", {"value": MARK})
    if not token:
        return
    must("apollo", "POST /openapi/v1/apps", {"app": {
        "appId": NAME, "name": MARK, "orgId": "TEST1", "orgName": "Tests", "ownerName": USER,
        "ownerEmail": "owner@example.com", "dataChangeCreatedBy": USER}})
    Portal(node.shared, f"Bearer {token}").release(path_of(NAME), {NAME: MARK})


@functools.cache
def strict_node() -> FullNode:
    node = start(STRICT)
    store_data(node, log_in(node.server))
    return node


@functools.cache
def default_node() -> FullNode:
    """Open to everyone. It shows that the requests of a check can find the data."""
    node = start({})
    store_data(node, "")
    return node


def has_mark(response: bytes) -> bool:
    return MARK.encode() in response or base64.b64encode(MARK.encode()) in response


def query_dns(node: FullNode, name: str, record_type: int) -> bytes:
    """The whole response. The query allows 4,096 bytes, so no additional record is left out."""
    labels = b"".join(bytes([len(part)]) + part.encode() for part in name.split("."))
    query = (struct.pack("!6H", 1, 0, 1, 0, 0, 1) + labels + struct.pack("!BHH", 0, record_type, 1)
             + struct.pack("!BHHIH", 0, 41, 4096, 0, 0))
    with socket.socket(type=socket.SOCK_DGRAM) as link:
        link.settimeout(MAX_WAIT_S)
        link.sendto(query, ("127.0.0.1", node.ports["dns"]))
        return link.recv(65535)
