"""Helpers for the pages of services."""

import contextlib
import json
from collections.abc import Iterator, Mapping
from typing import Any

from playwright.sync_api import Locator

from apis.console.cluster import MAX_WAIT_S, Cluster
from apis.console.desk import Desk
from harness.support.server import wait_until

ADMIN, CONSOLE = "/nacos/v3/admin/ns", "/nacos/v3/console/ns"
HERE = "127.0.0.1"


def make_service(cluster: Cluster, name: str, checker: Mapping[str, object] | None = None,
                 **more: object) -> None:
    """For persistent instances, which are not probed unless there is a checker."""
    cluster.api("POST", f"{ADMIN}/service", {"serviceName": name, **more})
    cluster.api("PUT", f"{ADMIN}/cluster", {
        "serviceName": name, "clusterName": "DEFAULT", "checkPort": 0,
        "useInstancePort4Check": "true", "healthChecker": json.dumps(checker or {"type": "NONE"})})


def place(name: str, port: int) -> dict[str, object]:
    return {"serviceName": name, "ip": HERE, "port": port, "ephemeral": "false"}


def register(cluster: Cluster, name: str, port: int,
             metadata: Mapping[str, str] | None = None) -> None:
    cluster.api("POST", f"{ADMIN}/instance",
                {**place(name, port), "metadata": json.dumps(metadata or {})})


@contextlib.contextmanager
def probed(cluster: Cluster, name: str, port: int) -> Iterator[None]:
    """An instance that goes before its port can become somebody else's."""
    for entry in ("tcpHealthParams", "httpHealthParams"):
        cluster.api("PUT", f"{ADMIN}/ops/switches",
                    {"entry": entry, "value": '{"min":100,"max":500,"factor":0.5}'})
    register(cluster, name, port)
    try:
        yield
    finally:
        cluster.api("DELETE", f"{ADMIN}/instance", place(name, port))


def instances(cluster: Cluster, name: str) -> dict[int, Any]:
    """By port, as the browser's node has them."""
    query = {"serviceName": name, "overview": "true"}
    status, text = cluster.ask("GET", f"{ADMIN}/instance/list", query, node=0)
    return {one["port"]: one for one in json.loads(text)["data"]} if status == 200 else {}


def await_instance(cluster: Cluster, name: str, port: int, **wanted: object) -> None:
    def fits() -> bool:
        one = instances(cluster, name).get(port)
        return one is not None and all(one[member] == wanted[member] for member in wanted)
    wait_until(fits, MAX_WAIT_S, f"{name}:{port} has {wanted}")


def named(desk: Desk, text: str) -> Locator:
    return desk.main.get_by_role("link", name=text, exact=True)
