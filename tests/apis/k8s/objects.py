"""Kubernetes objects, and what a node says about the sync."""

import contextlib
import json
from collections.abc import Callable, Mapping
from typing import Any

from apis.xds.nodes import Node
from harness.kubernetes.api import Object
from harness.support import assertions
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.connection import Connection


def service(name: str, annotations: Mapping[str, str] | None = None, **spec: object) -> Object:
    return {"metadata": {"name": name, "annotations": annotations or {}},
            "spec": {"clusterIP": "None", "ports": [{"name": "http", "port": 80}], **spec}}


def endpoint_slice(name: str, *addresses: str, is_ready: bool = True) -> Object:
    return {"metadata": {"name": name, "labels": {"kubernetes.io/service-name": name}},
            "addressType": "IPv4", "ports": [{"name": "http", "port": 8080}],
            "endpoints": [{"addresses": [one], "conditions": {"ready": is_ready}}
                          for one in addresses]}


def becomes(read: Callable[[], object], wanted: object) -> None:
    """A node that has no leader for a moment is asked again."""
    assertions.becomes(read, wanted, 2 * MAX_WAIT_S, ignoring=(OSError, LookupError))


def attempt(node: Node, method: str, path: str, **values: object) -> tuple[int, str]:
    with contextlib.closing(Connection(node.server.address, MAX_WAIT_S)) as to:
        return to.call(method, path, **values)


def read(node: Node, path: str, **values: object) -> Any:
    status, text = attempt(node, "GET", path, **values)
    if status != 200:
        raise OSError(f"{path}: {status} {text}")
    return json.loads(text)


def hosts(node: Node, name: str, **values: object) -> list[Object]:
    return read(node, "/nacos/v1/ns/instance/list", serviceName=name, **values)["hosts"]


def addresses(node: Node, name: str, **values: object) -> list[str]:
    return sorted(f"{one['ip']}:{one['port']}" for one in hosts(node, name, **values))


def config(node: Node, data_id: str, group: str = "DEFAULT_GROUP", tenant: str = "") -> str | int:
    status, text = attempt(node, "GET", "/nacos/v1/cs/configs", dataId=data_id, group=group,
                           tenant=tenant)
    return text if status == 200 else status


def tasks(node: Node, cluster: str = "default") -> dict[str, Object]:
    found = {one["name"]: one for one in read(node, "/muster/v1/k8s/status")["clusters"]}
    return {one["name"]: one for one in found[cluster]["tasks"]}


def states(node: Node, cluster: str = "default") -> set[str]:
    return {one["state"] for one in tasks(node, cluster).values()}


def wait_for_problem(node: Node, *words: str) -> None:
    def problems() -> object:
        found = [f"{one['object']}: {one['message']}"
                 for task in tasks(node).values() for one in task["problems"]]
        return any(all(word in one for word in words) for one in found) or found

    becomes(problems, True)


def wait_for_error(node: Node, word: str, cluster: str = "default") -> None:
    def error() -> object:
        message = tasks(node, cluster)["import-services"]["lastError"]["message"]
        return word in message or message

    becomes(error, True)
