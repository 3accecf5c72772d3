"""The node that tests share, and clients as MemQuorum's users have them."""

import functools
import urllib.parse
from typing import Any

import grpc

from harness.support.api_nodes import MAX_WAIT_S, RUNNING, Node
from harness.support.grpc_stubs import bearer, generate
from harness.support.http_client import Response, fetch

ON = {"memquorum.enabled": "true"}
MEMORY = "/api/v1/memory"
pb, stubs = generate("memquorum")
SERVICE_OF = {method.name: service for service in pb.DESCRIPTOR.services_by_name.values()
              for method in service.methods}


@functools.cache
def single() -> Node:
    """With the 16 shards of the defaults, without accounts."""
    return RUNNING.start(1, {**ON, "memquorum.node.id": "one"}, name="memquorum")[0]


@functools.cache
def channel(port: int, _pid: int) -> Any:
    """A new process gets a new one: the old one waits before it connects again."""
    return RUNNING.enter_context(grpc.insecure_channel(f"127.0.0.1:{port}", [
        ("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]))


def rpc(node: Node, method: str, token: str = "", **fields: Any) -> Any:
    service = SERVICE_OF[method]
    stub = getattr(stubs, f"{service.name}Stub")(channel(node.grpc_port, node.server.pid))
    request = getattr(pb, service.methods_by_name[method].input_type.name)(**fields)
    return getattr(stub, method)(request, timeout=MAX_WAIT_S, metadata=bearer(token))


def ok(answer: Response) -> Any:
    return answer.ok().json


def refused(answer: Response, status: int, cause: str) -> None:
    assert answer.status == status and cause in answer.json["error"], (
        f"{answer}, not {status} with {cause!r}")


def key_path(user: str, key: str) -> str:
    user, key = (urllib.parse.quote(each, safe="") for each in (user, key))
    return f"{MEMORY}/users/{user}/keys/{key}"


def nacos(node: Node, method: str, path: str, token: str = "", **params: str) -> Any:
    """Asks the Nacos API of the same process."""
    return fetch(method, node.server.url(path), query=params, token=token).ok().json


def engines(node: Node) -> dict[int, Any]:
    """By port of gRPC, as a gateway finds them."""
    hosts = nacos(node, "GET", "/v1/ns/instance/list", serviceName="memquorum-cluster")["hosts"]
    return {host["port"]: host for host in hosts}
