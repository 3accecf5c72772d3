"""Requests to the routes below the console's page."""

from collections.abc import Mapping
from typing import Any

from apis.console.cluster import CONSUL_TOKEN, Node
from harness.support.consul_api import Api
from harness.support.http_client import Response

JSON = {"Content-Type": "application/json"}
CONFIG = "/nacos/v3/console/cs/config"


def ask(node: Node, name: str, body: Any, token: str = "", method: str = "POST",
        headers: Mapping[str, str] = JSON) -> Response:
    cookie = {"Cookie": f"muster_session={token}; muster_consul={CONSUL_TOKEN}"}
    return Api(node.console_port).call(method, f"/ui/api/{name}", body, {**cookie, **headers})


def publish(name: str) -> dict[str, Any]:
    return {"method": "POST", "target": CONFIG,
            "form": {"dataId": name, "groupName": "EDGE", "content": "a&b=c +%"}}
