"""Policies, and the requests that the tests of all APIs share."""

import dataclasses
import json
import uuid
from collections.abc import Mapping
from typing import Any

from apis.apollo.shared import ADMIN_TOKEN
from harness.support.http_client import Response, fetch
from harness.support.server import Server

PORT_SCHEMA = {"type": "object", "required": ["port"], "properties": {"port": {"type": "integer"}}}
# Properties have only strings.
POOL_SCHEMA = {"required": ["pool"], "properties": {"pool": {"pattern": "^[0-9]+$"}}}
CONSUL_TOKEN = "0b8e3c52-55a1-4b0e-9d55-1f6f0c1d7a10"
API_TOKENS = {"X-Apollo-Token": ADMIN_TOKEN, "X-Consul-Token": CONSUL_TOKEN}


def fresh() -> str:
    return f"s{uuid.uuid4().hex[:8]}"


def rejected(response: Response, *words: str) -> None:
    assert response.status == 400, response
    for word in ("the policy of", *words):
        assert word in response.text, response


def warnings_of(server: Server) -> list[str]:
    status = fetch("GET", server.url("/muster/v1/cluster/status", "")).ok().json
    return [each["code"] for node in status["figures"] for each in node.get("warnings", [])
            if each["code"].startswith("policy_")]


@dataclasses.dataclass(frozen=True)
class Policy:
    server: Server
    scope: str
    api: str = "nacos"
    token: str = ""

    def call(self, method: str, path: str = "/policy", body: Any = None, **query: str) -> Response:
        return fetch(method, self.server.url(f"/muster/v1/policies{path}", ""), body,
                     query={"api": self.api, "scope": self.scope, **query},
                     headers=API_TOKENS, token=self.token)

    def set(self, schemas: Mapping[str, object] | None = None, **fields: object) -> None:
        rules = [{"pattern": pattern, "schema": json.dumps(schema)}
                 for pattern, schema in (schemas or {}).items()]
        self.call("PUT", body={"schemas": rules, **fields}).ok()

    def remove(self) -> None:
        self.call("DELETE").ok()

    def report(self, field: str = "violations") -> list[Any]:
        """The field's entries on all pages, with findings reduced to their configs."""
        found: list[Any] = []
        position = ""
        while True:
            page = self.call("POST", "/check", **{"from": position}).ok().json
            found += [each["config"] if isinstance(each, dict) else each for each in page[field]]
            if not (position := page["next"]):
                return sorted(found)


@dataclasses.dataclass(frozen=True)
class Namespace:
    server: Server
    name: str = dataclasses.field(default_factory=fresh)
    token: str = ""

    @property
    def policy(self) -> Policy:
        return Policy(self.server, self.name, token=self.token)

    def create(self) -> None:
        fetch("POST", self.server.url("/v3/admin/core/namespace"),
              form={"namespaceId": self.name, "namespaceName": self.name}).ok()

    def call(self, method: str, path: str, data_id: str, group: str = "G",
             headers: Mapping[str, str] | None = None, **fields: object) -> Response:
        """Names the config in the terms of every version of the API."""
        values = {"dataId": data_id, "group": group, "groupName": group, "tenant": self.name,
                  "namespaceId": self.name, **fields}
        is_read = method in ("GET", "DELETE")
        return fetch(method, self.server.url(path), headers=headers, token=self.token,
                     query=values if is_read else None, form=None if is_read else values)

    def publish(self, data_id: str, content: str, **fields: Any) -> Response:
        return self.call("POST", "/v3/admin/cs/config", data_id, content=content, **fields)

    def read(self, data_id: str, group: str = "G", **fields: Any) -> str | None:
        response = self.call("GET", "/v1/cs/configs", data_id, group, **fields)
        return None if response.status == 404 else response.ok().text
